// SPDX-License-Identifier: Apache-2.0
// The part of LibraryHost that turns the kind's calls into writes. The writes of a server kind
// leave no evidence, since its entries need not be a Raft log.
#include <fmt/format.h>

#include "node/encoding/little_endian.h"
#include "node/hosts/library/library_host.h"

namespace node {

void LibraryHost::recover_state() {
  if (snapshot_) {
    // A crash may keep a leader's snapshot and lose the rest of its write (raft::Write).
    rebase_ = log_.term_at(snapshot_->index) != snapshot_->term;
    if (rebase_) log_.reset(snapshot_->index, snapshot_->term);
    if (store_) load_store();
    if (store_ && snapshot_->term > hard_state_.current_term) hard_state_ = {snapshot_->term, {}};
  }
  if (!store_) return;
  status_.snapshot_index = status_.commit_index = status_.applied_index;
  chain_.reset(status_.applied_index, status_.digest);
  for (raft::Index i = chain_.last_index().next(); i <= log_.last_index(); ++i)
    chain_.append(log_.at(i));
  status_.log_index = log_.last_index();
  status_.log_term = log_.last_term();
  status_.term = hard_state_.current_term;
  voted_for_ = hard_state_.voted_for;
}

// Term and digest are 0 outside the log. The checks report a kind that commits such an index.
Host::Position LibraryHost::position(raft::Index index) const {
  if (!store_) return {};
  if (index < chain_.base_index() || index > chain_.last_index()) return {index, {}, 0};
  return {index, log_.term_at(index).value_or(raft::Term{}), chain_.at(index)};
}

// The calls of a step share a write as far as the order of its parts allows.
raft::Write& LibraryHost::open_write(bool needs_unchanged_log) {
  if (!out_.writes.empty() && barrier_ != last_write_) {
    raft::Write& last = out_.writes.back();
    const bool changes_log =
        last.snapshot || last.base || last.truncate_from || !last.entries.empty();
    if (!needs_unchanged_log || !changes_log) return last;
  }
  raft::Write& write = out_.writes.emplace_back();
  write.id = ++last_write_;
  if (std::exchange(rebase_, false)) write.base = {log_.base_index(), log_.base_term(), true};
  pending_.push_back({write.id, now_.mono});
  return write;
}

std::uint64_t LibraryHost::note_write() {
  Pending& write = pending_.back();
  write.hard_state = hard_state_;
  write.last = position(log_.last_index());
  write.snapshot_index = status_.snapshot_index;
  if (store_) status_.log_index = log_.last_index();
  if (store_) status_.log_term = log_.last_term();
  return write.id.value;
}

LibraryHost::Pending* LibraryHost::pending_barrier() {
  if (pending_.empty() || barrier_ < pending_.front().id) return nullptr;
  return &pending_[barrier_ - pending_.front().id];
}

void LibraryHost::on_written(raft::WriteId up_to) {
  for (; !pending_.empty() && pending_.front().id <= up_to; pending_.pop_front()) {
    Pending& write = pending_.front();
    std::move(write.messages.begin(), write.messages.end(), std::back_inserter(out_.frames));
    std::move(write.replies.begin(), write.replies.end(), std::back_inserter(out_.replies));
    if (write.id != up_to) continue;
    log_stall(now_.mono - write.submitted);
    if (!store_) continue;
    auto text = evidence_.line(
        "persisted",
        evidence_.sentence("has durable log entries up to index ", write.last.index.value),
        write.hard_state.current_term, status_.role, "debug");
    text.field("write", up_to.value);
    add_node(text, "voted_for", write.hard_state.voted_for);
    text.field("log_index", write.last.index.value)
        .field("digest", DigestText(write.last.digest))
        .field("snapshot_index", write.snapshot_index.value)
        .end_line();
  }
  call("durable", kind_.durable, up_to.value);
}

std::uint64_t LibraryHost::save_term(std::uint64_t term, std::uint64_t voted_for) {
  const raft::Term from = hard_state_.current_term;
  open_write(false).hard_state = hard_state_ = {{term}, {voted_for}};
  if (!store_) return note_write();
  if (term != from.value) {
    log_applied();
    deposed_ = deposed_ || (status_.role == raft::Role::leader && term > status_.term.value);
    status_.term = {term};
    voted_for_ = {};
    auto text = line("term_advanced", "moves from term ", from.value, " to term ", term);
    end_with_cause(text.field("from_term", from.value));
  }
  if (voted_for != voted_for_.value && voted_for != 0) {
    const std::string candidate = node_name(checked_node(voted_for, "it votes for"));
    auto text = line("vote_granted", "grants its vote to ", candidate, " for term ", term);
    text.field("candidate", candidate).field("candidate_term", term).field("pre_vote", false);
    end_with_cause(text);
  }
  voted_for_ = {voted_for};
  return note_write();
}

std::uint64_t LibraryHost::append(const squall_entry* entries, std::size_t count) {
  if (count == 0) broke_contract("append() has no entries");
  step_down_if_deposed();
  raft::Write& write = open_write(false);
  const raft::Index first = log_.last_index().next();
  if (write.entries.empty()) write.first_index = first;
  for (const squall_entry& entry : std::span(entries, count))
    log_.append(write.entries.emplace_back(entry_of(entry)));
  if (!store_) return note_write();
  auto text =
      line("entries_appended", "appends entries ", first.value, " to ", log_.last_index().value);
  text.begin_array("entries");
  for (raft::Index i = first; i <= log_.last_index(); ++i) {
    text.begin_array().element(i.value).element(log_.at(i).term.value);
    text.element(DigestText(chain_.append(log_.at(i)))).end_array();
  }
  end_with_cause(text.end_array());
  return note_write();
}

std::uint64_t LibraryHost::truncate(std::uint64_t first_index) {
  const raft::Index first{first_index};
  const raft::Index last = log_.last_index();
  if (first_index == 0 || first > last) {
    broke_contract(fmt::format("truncate({}), but the log ends at {}", first_index, last.value));
  }
  if (snapshot_ && first <= snapshot_->index) {
    fail(fmt::format("it deletes entry {}, which its snapshot covers", first_index).c_str());
  }
  step_down_if_deposed();
  // The kind may save its new term after its entries. The end of the step shows whether it has.
  if (store_ && status_.role == raft::Role::leader && message_fields_.empty()) {
    role(SQUALL_FOLLOWER, status_.term.value, 0, nullptr);
    truncated_in_ = status_.term;
  }
  open_write(true).truncate_from = first;
  log_.truncate_from(first);
  if (!store_) return note_write();
  chain_.truncate_from(first);
  auto text = line("log_truncated", "removes entries ", first_index, " to ", last.value);
  end_with_cause(text.field("first_log_index", first_index).field("last_log_index", last.value));
  give_up_waiting(first);
  return note_write();
}

std::uint64_t LibraryHost::save_snapshot(const squall_snapshot* snapshot, std::uint64_t leader,
                                         std::uint64_t trailing) {
  const std::string_view bytes(snapshot->state.data, snapshot->state.size);
  step_down_if_deposed();
  raft::Write& write = open_write(true);
  write.snapshot = snapshot_ = raft::Snapshot{{snapshot->index},
                                              {snapshot->term},
                                              members_of(snapshot->members),
                                              std::make_shared<const std::string>(bytes)};
  if (store_) status_.snapshot_index = snapshot_->index;
  if (leader == 0) {
    compact_log(write, trailing);
  } else {
    replace_log(write, checked_node(leader, "it has a snapshot from"));
  }
  return note_write();
}

void LibraryHost::compact_log(raft::Write& write, std::uint64_t trailing) {
  const raft::Index index = snapshot_->index;
  if (log_.term_at(index) != snapshot_->term || (store_ && index != status_.applied_index)) {
    broke_contract(
        fmt::format("its own snapshot ends at index {} in term {}, which is not the last "
                    "applied entry of its log",
                    index.value, snapshot_->term.value));
  }
  const raft::Index base = index - std::min(trailing, index.value);
  if (base > log_.base_index()) {
    log_.compact_to(base);
    write.base = {base, log_.base_term(), false};
  }
  if (!store_) return;
  auto text = line("snapshot_taken", "takes a snapshot up to index ", index.value);
  add_position(text, position(index));
  text.field("state_digest", DigestText(state_digest())).field("bytes", snapshot_->data->size());
  end_with_cause(text);
  chain_.compact_to(index);
}

void LibraryHost::replace_log(raft::Write& write, raft::NodeId leader) {
  const raft::Index index = snapshot_->index;
  write.base = {index, snapshot_->term, true};
  log_.reset(index, snapshot_->term);
  if (!store_) return;
  chain_.reset(index, ByteReader(*snapshot_->data).u64());
  auto text = line("snapshot_installed", "installs the snapshot up to index ", index.value);
  add_position(text.field("leader", node_name(leader)), position(index));
  end_with_cause(text);
  status_.commit_index = index;
  give_up_waiting({1});
}

}  // namespace node
