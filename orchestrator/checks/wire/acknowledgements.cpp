// SPDX-License-Identifier: Apache-2.0
// A follower syncs its log between the first arrival of an entry and its acknowledgement.
//
//   gets entry 5, fsync, acks 5                       pass
//   gets entry 5, fsync, gets 5 again, acks 5         pass: only the first arrival counts
//   gets entry 5, fsync, gets 6, acks 5               pass: the ack does not cover 6
//   gets entry 5, acks 5, fsync                       early_ack
//
// The wire does not show what an fsync has covered, so any fsync of the log counts.
#include <fmt/format.h>

#include "orchestrator/checks/wire/wire_check.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

class Acknowledgements final : public WireCheck {
 public:
  Acknowledgements() : WireCheck({&kEarlyAck}) {}

 private:
  // The entries from one leader that have first arrived since the last sync.
  struct Unsynced : Cited {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
  };
  struct Follower {
    std::map<std::uint64_t, std::uint64_t> arrived;  // the highest index, by the term of the entry
    std::set<std::uint64_t> led_by_others;
    std::uint64_t snapshot_index = 0;            // a snapshot is not stored in the log's files
    std::map<std::uint64_t, Unsynced> unsynced;  // by the term of their leader
    std::uint64_t syncs = 0;
  };

  void on_step(const Step& step) override {
    const node::WireMessage& message = step.message;
    Follower& follower = followers_.of(step);
    const bool has_synced = follower.syncs != step.server.syncs;
    if (has_synced) follower.unsynced.clear();
    follower.syncs = step.server.syncs;
    if (step.wire.is_sent) {
      judge_reply(step, follower);
    } else if (message.replicates()) {
      on_request(step, follower);
    }
  }

  void judge_reply(const Step& step, const Follower& follower) {
    const node::WireMessage& message = step.message;
    const bool answers_append = message.type == WireType::append_entries_reply;
    const bool may_be_ack = answers_append && message.success != false;
    const bool lacks_field =
        !message.success.has_value() || !message.log_index || message.term == 0;
    if (may_be_ack && lacks_field) suspend(kEarlyAck, step.event.at, kFieldMissing);
    if (!message.acknowledges() || lacks_field || follower.arrived.empty()) return;
    const bool is_judged = judges_syncs(kEarlyAck, step);
    if (!is_judged) return;
    if (answers_append) judged("acknowledgement");

    if (!follower.unsynced.contains(message.term)) return;
    const Unsynced& unsynced = follower.unsynced.at(message.term);
    RAFT_ASSERT(unsynced.first > 0 && unsynced.last > 0);
    const std::uint64_t index = std::min(message.log_index.value(), unsynced.last);
    const bool covers_unsynced = index >= unsynced.first;
    const bool is_in_snapshot = index <= follower.snapshot_index;
    if (covers_unsynced && !is_in_snapshot)
      broke_before_sync(kEarlyAck, step, fmt::format("acknowledged entry {}", index), unsynced);
  }

  static void on_request(const Step& step, Follower& follower) {
    const node::WireMessage& message = step.message;
    follower.led_by_others.insert(message.term);
    if (message.type == WireType::install_snapshot)
      follower.snapshot_index =
          std::max(follower.snapshot_index, message.log_index.value_or(UINT64_MAX));
    replay::wire::for_each_entry(message, [&](Position at, const node::WireEntry&) {
      if (at.index <= follower.arrived[at.term]) return;
      follower.arrived[at.term] = at.index;
      // The server may have created other entries itself, as a leader or when it bootstrapped.
      if (!follower.led_by_others.contains(at.term)) return;
      // It does not store a rival of a committed entry, and may answer with its commit index. That
      // a leader sends one is for leader_completeness to judge.
      const bool is_already_committed = at.index <= step.before.commit_index;
      if (is_already_committed) return;
      follower.unsynced.try_emplace(message.term, Unsynced{Cited(step), at.index})
          .first->second.last = at.index;
    });
  }

  Known<kOfServer, Follower> followers_;
};

}  // namespace

std::unique_ptr<Check> acknowledged_when_durable() {
  return std::make_unique<Acknowledgements>();
}

}  // namespace checks::from_wire
