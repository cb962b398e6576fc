// SPDX-License-Identifier: Apache-2.0
// The part of Server that applies entries to the store and saves and loads snapshots.
#include <utility>

#include "node/encoding/little_endian.h"
#include "node/protocol/command.h"
#include "node/server/server.h"
#include "node/storage/snapshot_file.h"
#include "node/storage/wal.h"
#include "raft/assert.h"

namespace node {

using raft::Index;

const char* name_of(Effect effect) {
  switch (effect) {
    case Effect::effective:
      return "effective";
    case Effect::duplicate:
      return "duplicate";
    case Effect::stale:
      return "stale";
    case Effect::expired:
      return "expired";
  }
  return "";
}

// "apply log[lastApplied] to state machine" (Figure 2).
void Server::apply(raft::IndexRange range) {
  if (range.empty()) return;
  evidence::Applied event{{}, raft_.commit_index(), {}};
  event.entries.reserve(range.last - range.first + 1);
  for (Index i = range.first; i <= range.last; ++i) {
    const raft::Entry& entry = raft_.log().at(i);
    evidence::AppliedEntry& logged = event.entries.emplace_back();
    logged.entry = {i, entry.term, chain_.at(i)};
    if (entry.kind == raft::EntryKind::command) {
      apply_command(i, entry, logged);
    } else {
      logged.kind = raft::name_of(entry.kind);
    }
    if (i.value % kStateDigestEvery == 0) event.state = {i, store_.state_digest()};
  }
  evidence_.record({raft_.term(), raft_.role()}, std::move(event));
  applied_digest_ = chain_.at(range.last);
}

// Every node skips a command that does not decode as a client's request.
void Server::apply_command(Index index, const raft::Entry& entry, evidence::AppliedEntry& logged) {
  const std::optional<ClientRequest> request = decode_command(*entry.command);
  if (!request) {
    logged.kind = "malformed";
    return;
  }
  const Applied applied = store_.apply(index, *request);
  logged.client = request->client;
  logged.request = request->request;
  logged.effect = applied.effect;
  const auto waiting = waiting_.find(index);
  if (waiting == waiting_.end()) return;
  // "the operation that came up for that index is in fact the one you put there" (students' guide).
  // If another entry had replaced it, fail_waiting_from() would have removed this client.
  RAFT_ASSERT(waiting->second.term == entry.term);
  if (applied.effect == Effect::stale) {
    reply_error(waiting->second, ClientError::stale);
  } else if (applied.effect == Effect::expired) {
    reply_error(waiting->second, ClientError::expired, index);
  } else {
    out_.replies.push_back(ClientReply{.client = request->client,
                                       .request = request->request,
                                       .outcome = applied.result,
                                       .log_index = index,
                                       .term = entry.term,
                                       .leader = {}});
  }
  waiting_.erase(waiting);
}

// "Each server takes snapshots independently" (section 7). A snapshot holds the chained digest
// (8 bytes, little-endian) and Store::save().
void Server::compact_if_due() {
  const Index applied = raft_.last_applied();
  const Index newest = raft_.snapshot() ? raft_.snapshot()->index : Index{};
  if (applied <= newest) return;  // an installed snapshot is ahead until the store has loaded it
  if (settings_.snapshot_threshold == 0 || applied - newest < settings_.snapshot_threshold) return;
  // Saving a state that is too large after each further entry would take quadratic time.
  if (applied - too_large_at_ < settings_.snapshot_threshold) return;
  std::string data;
  append_u64(data, applied_digest_);
  data += store_.save();
  if (data.size() > settings_.raft.max_snapshot_bytes) too_large_at_ = applied;
  run_raft(raft::Compact{applied, std::make_shared<const std::string>(std::move(data))},
           RequestCause{});
}

// Replaces the store's state. Returns the chained digest at the snapshot's index.
std::uint64_t Server::load_snapshot(const raft::Snapshot& snapshot) {
  ByteReader in(*snapshot.data);
  const std::uint64_t digest = in.u64();
  const auto loaded = store_.load(in.bytes(in.remaining()));
  if (!loaded) throw CorruptLog("snapshot", 0, loaded.error());
  applied_digest_ = digest;
  return digest;
}

void Server::restore(const raft::Snapshot& snapshot) {
  load_snapshot(snapshot);
  evidence_
      .line(
          "restored",
          evidence_.sentence("loads the state of the snapshot up to index ", snapshot.index.value),
          raft_.term(), raft_.role())
      .field("log_index", snapshot.index.value)
      .field("digest", DigestText(applied_digest_))
      .field("state_digest", DigestText(store_.state_digest()))
      .end_line();
}

}  // namespace node
