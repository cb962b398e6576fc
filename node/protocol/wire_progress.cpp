// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/wire_progress.h"

#include <algorithm>

namespace node {

bool WireProgress::on_message(const WireMessage& message, raft::NodeId peer, bool is_sent) {
  is_known_ = is_known_ && message.group.empty();
  bool has_gained = false;
  if (message.replicates() && message.term >= term_) {
    if (message.term > term_) lowest_probe_.reset();
    term_ = message.term;
    // An acknowledgement may have claimed too much.
    if (is_sent && led_term_ != term_) held_ = presumed_ = snapshot_ = 0;
    led_term_ = is_sent ? term_ : 0;
    has_gained = is_sent ? hold(message.log_index.value_or(0) + message.entries.size())
                         : on_offer(message, peer);
  } else if (message.answers_leader() && is_sent) {
    has_gained = on_answer(message, peer);
  }
  gains_ += has_gained ? 1 : 0;
  return has_gained;
}

bool WireProgress::on_offer(const WireMessage& message, raft::NodeId leader) {
  leader_ = leader;
  const bool awaits_sequel = snapshot_ > held() && !drops_snapshots_;
  if (awaits_sequel && message.type == WireType::heartbeat && silence_.on_heartbeat(message)) {
    presumed_ = snapshot_;
    held_in_ = term_;
  }
  if (!message.log_index) return false;
  if (message.type == WireType::install_snapshot) return on_snapshot(*message.log_index);
  has_got_sequel_ = has_got_sequel_ || (snapshot_ > 0 && message.log_index == snapshot_);
  // Some heartbeats name no entry, and are no part of the leader's search.
  if (*message.log_index == 0 && message.entries.empty()) return false;
  const bool backs_up = lowest_probe_ && *message.log_index < *lowest_probe_;
  lowest_probe_ = std::min(lowest_probe_.value_or(UINT64_MAX), *message.log_index);
  return backs_up;
}

bool WireProgress::on_snapshot(std::uint64_t index) {
  if (index <= held()) return false;
  const bool is_newer = index > snapshot_;
  snapshot_ = index;
  has_got_sequel_ = false;
  silence_.restart();
  if (!is_newer || drops_snapshots_) return false;
  lowest_probe_.reset();
  return true;
}

bool WireProgress::on_answer(const WireMessage& reply, raft::NodeId peer) {
  const bool hides_index = reply.type == WireType::append_entries_reply && reply.success != false &&
                           (!reply.success || !reply.log_index);
  is_known_ = is_known_ && !hides_index;
  const bool rejects_leader = reply.success == false && peer == leader_ && reply.term == term_;
  if (rejects_leader) silence_.restart();
  if (rejects_leader && held_in_ < term_) held_ = presumed_ = 0;
  if (rejects_leader && has_got_sequel_) {
    drops_snapshots_ = true;
    presumed_ = 0;
  }
  if (!reply.acknowledges()) return false;
  has_acknowledged_ = true;
  if (reply.type == WireType::install_snapshot_reply)
    return *reply.log_index > snapshot_ && on_snapshot(*reply.log_index);
  if (*reply.log_index >= snapshot_) {
    snapshot_ = 0;
    has_got_sequel_ = drops_snapshots_ = false;
  }
  return hold(*reply.log_index);
}

bool WireProgress::hold(std::uint64_t index) {
  if (index >= held_) held_in_ = term_;
  if (index <= held_) return false;
  held_ = index;
  lowest_probe_.reset();
  return true;
}

}  // namespace node
