// SPDX-License-Identifier: Apache-2.0
// Figure 13, "InstallSnapshot RPC" (section 7): leader and receiver. Also the compaction of a
// server's own log.
#include <algorithm>

#include "raft/assert.h"
#include "raft/raft.h"

namespace raft {

// "Each server takes snapshots independently, covering just the committed entries in its log."
void Raft::on_compact(Compact& compact) {
  RAFT_ASSERT(compact.index <= last_applied());
  if (compact.index <= log_.base_index() || (snapshot_ && compact.index <= snapshot_->index))
    return;
  if (compact.data->size() > settings_.max_snapshot_bytes) return;  // followers would refuse it
  snapshot_ = Snapshot{compact.index, *log_.term_at(compact.index), configuration_at(compact.index),
                       std::move(compact.data)};
  Write& write = write_of_step();
  write.snapshot = snapshot_;
  note(SnapshotTaken{snapshot_->index, snapshot_->term});
  const std::uint64_t trailing = std::min(settings_.trailing_entries, compact.index.value);
  const Index base = compact.index - trailing;
  if (base <= log_.base_index()) return;
  log_.compact_to(base);
  forget_configurations_before(base);
  write.base = Write::Base{base, log_.base_term(), false};
}

// A received snapshot covers committed entries only, so it must agree with those committed here.
// Terms never decrease along a log. A snapshot that ends after the commit index therefore ends with
// a term at least as new as that of the last committed entry.
const char* Raft::reject_reason(NodeId from, const InstallSnapshot& request) const {
  const std::uint64_t chunk = request.data ? request.data->size() : 0;
  const bool well_formed =
      request.data && request.term > Term{} && request.last_included_index > Index{} &&
      request.last_included_term > Term{} && request.last_included_term <= request.term &&
      request.last_included_index.value <= kMostTermOrIndex &&
      decode_configuration(encode(request.configuration)) &&
      request.size <= settings_.max_snapshot_bytes && request.offset <= request.size &&
      chunk <= request.size - request.offset;
  if (!well_formed) return "a chunk that fits no snapshot";
  if (request.term < term()) return nullptr;
  if (is_second_leader(from, request.term)) return "a second leader in one term";
  const Index index = request.last_included_index;
  const bool conflict =
      index > commit_index()
          ? log_.term_at(commit_index()) > request.last_included_term
          : index >= log_.base_index() && log_.term_at(index) != request.last_included_term;
  return conflict ? "a snapshot that conflicts with a committed entry" : nullptr;
}

// "Receiver implementation".
void Raft::on_install_snapshot(NodeId from, MessageId id, const InstallSnapshot& request) {
  InstallSnapshotReply reply{.term = term(),
                             .asked_in = request.term,
                             .last_included_index = request.last_included_index,
                             .next_offset = 0,
                             .installed = false,
                             .round = request.round};
  // "1. Reply immediately if term < currentTerm"
  if (request.term < term()) return send(from, reply, id);
  hear_from_leader(from);

  // "6. If existing log entry has same index and term as snapshot's last included entry, retain log
  // entries following it and reply". The same holds if this server has compacted that entry.
  const Index index = request.last_included_index;
  if (index <= log_.base_index() || log_.term_at(index) == request.last_included_term) {
    advance_commit(index, {});
  } else if (append_chunk(request)) {
    install_snapshot(from, request,
                     std::make_shared<const std::string>(std::move(incoming_snapshot_->data)));
  } else {
    // "4. Reply and wait for more data chunks if done is false"
    reply.next_offset = incoming_snapshot_->data.size();
    return send(from, reply, id);
  }
  // "5. [...] discard any existing or partial snapshot with a smaller index"
  if (incoming_snapshot_ && incoming_snapshot_->index <= index) incoming_snapshot_.reset();
  reply.installed = true;
  reply.next_offset = request.size;
  send_after(std::max(hard_state_write_, durability_.write_for(index)), from, reply, id);
}

// "2. Create new snapshot file if first chunk (offset is 0)"; "3. Write data into snapshot file at
// given offset". Returns whether the snapshot is complete. A chunk that does not follow the last
// one is dropped; the reply names the offset that is needed.
bool Raft::append_chunk(const InstallSnapshot& request) {
  auto& incoming = incoming_snapshot_;
  const bool same = incoming && incoming->index == request.last_included_index &&
                    incoming->term == request.last_included_term && incoming->size == request.size;
  if (!same) {
    incoming =
        IncomingSnapshot{request.last_included_index, request.last_included_term, request.size, {}};
  }
  if (request.offset == incoming->data.size()) incoming->data += *request.data;
  return incoming->data.size() == request.size;
}

// "5. Save snapshot file"; "7. Discard the entire log"; "8. Reset state machine using snapshot
// contents (and load snapshot's cluster configuration)". The application gets the snapshot once it
// is durable.
void Raft::install_snapshot(NodeId from, const InstallSnapshot& request, Command data) {
  const Index index = request.last_included_index;
  snapshot_ = Snapshot{index, request.last_included_term, request.configuration, std::move(data)};
  Write& write = write_of_step();
  write.snapshot = snapshot_;
  write.base = Write::Base{index, request.last_included_term, true};
  log_.reset(index, request.last_included_term);
  durability_.truncated(Index{1});
  durability_.written(write.id, index);
  volatile_state_.commit_index = index;
  pending_restore_ = PendingRestore{write.id, *snapshot_};
  note(SnapshotInstalled{from, index, request.last_included_term});
  configurations_.clear();
  on_configuration_appended(index, request.configuration);
}

const char* Raft::reject_reason(NodeId, const InstallSnapshotReply& reply) const {
  if (reply.term < reply.asked_in) return "a reply of an older term than its request";
  if (role() != Role::leader || reply.term != term() || reply.asked_in != term()) return nullptr;
  if (reply.round > leader().round) return "a reply to a round that has not begun";
  return reply.last_included_index > log_.last_index() ? "an acknowledgement of entries never sent"
                                                       : nullptr;
}

// The leader sends one chunk per reply, from the offset that the follower requests.
void Raft::on_install_snapshot_reply(NodeId from, const InstallSnapshotReply& reply) {
  if (role() != Role::leader || reply.asked_in != term()) return;
  Progress* progress = progress_of(from);
  if (!progress) return;  // removed from the cluster
  if (is_of_earlier_membership(from, reply.round)) return;
  progress->on_reply(reply.round, now_);
  if (reply.installed) {
    on_follower_accepted(*progress, reply.last_included_index);
  } else if (progress->on_chunk_requested(reply.last_included_index, reply.next_offset,
                                          reply.round)) {
    send_chunk(*progress, settings_.snapshot_chunk_bytes);
  }
}

void Raft::start_snapshot(Progress& progress) {
  RAFT_ASSERT(snapshot_.has_value());
  const Replication before = progress.replication();
  progress.become_snapshot(*snapshot_);
  note_replication(progress, before);
  send_chunk(progress, settings_.snapshot_chunk_bytes);
}

// Sends the chunk at the transfer's offset. `max_bytes` 0 makes it a heartbeat.
void Raft::send_chunk(Progress& progress, std::size_t max_bytes) {
  const Progress::SnapshotTransfer& transfer = *progress.snapshot();
  const Snapshot& snapshot = transfer.snapshot;
  send(progress.peer(), InstallSnapshot{.term = term(),
                                        .last_included_index = snapshot.index,
                                        .last_included_term = snapshot.term,
                                        .configuration = snapshot.configuration,
                                        .size = snapshot.data->size(),
                                        .offset = transfer.offset,
                                        .data = std::make_shared<const std::string>(
                                            snapshot.data->substr(transfer.offset, max_bytes)),
                                        .round = leader().round});
  if (max_bytes > 0) progress.on_chunk_sent(leader().round);
}

}  // namespace raft
