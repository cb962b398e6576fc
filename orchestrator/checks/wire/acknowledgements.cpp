// SPDX-License-Identifier: Apache-2.0
// Between the first arrival of an entry and its acknowledgement, a follower makes a write durable.
//
//   gets entry 5, write, fsync, acks 5                     pass
//   gets entry 5, write, fsync, gets 5 again, acks 5       pass: only the first arrival counts
//   gets entry 5, write, fsync, gets 6, acks 5             pass: the ack does not cover 6
//   gets entry 5, write, acks 5, fsync                     early_ack
//   gets entry 5, fsync, write, acks 5                     early_ack
//
// squall cannot tell which bytes are the entry, so any write after its arrival counts.
#include <deque>

#include <fmt/format.h>

#include "orchestrator/checks/wire/wire_check.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

class Acknowledgements final : public WireCheck {
 public:
  Acknowledgements() : WireCheck({&kEarlyAck}) {}

 private:
  static constexpr std::size_t kKeptRequests = 1000;
  // The entries that have first arrived in one request.
  struct Unsynced : Arrival {
    std::uint64_t term = 0;  // of their leader
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::optional<decltype(at)> acknowledged_at{};  // for the first time
  };
  struct Follower {
    std::map<std::uint64_t, std::uint64_t> arrived;  // the highest index, by the term of the entry
    std::set<std::uint64_t> led_by_others;
    std::uint64_t led_by_itself = 0;   // the latest such term
    std::uint64_t snapshot_index = 0;  // a snapshot is not stored in the log's files
    std::deque<Unsynced> unsynced;     // oldest first
    Position acknowledged;             // the highest index, in the term of the newest leader
  };

  void on_step(const Step& step) override {
    const node::WireMessage& message = step.message;
    Follower& follower = followers_.of(step);
    if (step.wire.is_sent) {
      if (message.replicates()) follower.led_by_itself = message.term;
      judge_reply(step, follower);
    } else if (message.replicates()) {
      on_request(step, follower);
    }
  }

  void judge_reply(const Step& step, Follower& follower) {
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

    std::erase_if(follower.unsynced, [&](const Unsynced& one) { return one.is_durable_by(step); });
    const std::uint64_t promised = message.promised_index();
    const auto is_covered = [&](const Unsynced& one) {
      RAFT_ASSERT(0 < one.first && one.first <= one.last);
      const bool is_in_snapshot = std::min(promised, one.last) <= follower.snapshot_index;
      return one.term == message.term && one.first <= promised && !is_in_snapshot;
    };
    const auto early = std::ranges::find_if(follower.unsynced, is_covered);
    const bool is_early = early != follower.unsynced.end();
    if (const Position promise{message.term, promised}; promise > follower.acknowledged) {
      follower.acknowledged = promise;
      ledger().note_chance(kEarlyAck, is_early);
    }
    if (is_early) {
      // A follower that syncs in the background may state its durable index in a field of its own.
      constexpr std::chrono::milliseconds kLongestBackgroundSync(500);
      const auto since = early->acknowledged_at.value_or(step.event.at);
      early->acknowledged_at = since;
      broke_before_sync(kEarlyAck, step,
                        fmt::format("acknowledged entry {}", std::min(promised, early->last)),
                        *early, step.event.at - since < kLongestBackgroundSync);
    }
  }

  static void on_request(const Step& step, Follower& follower) {
    const node::WireMessage& message = step.message;
    follower.led_by_others.insert(message.term);
    if (message.type == WireType::install_snapshot)
      follower.snapshot_index =
          std::max(follower.snapshot_index, message.log_index.value_or(UINT64_MAX));
    Unsynced news{Arrival(step), message.term};
    replay::wire::for_each_entry(message, [&](Position at, const node::WireEntry&) {
      if (at.index <= follower.arrived[at.term]) return;
      follower.arrived[at.term] = at.index;
      // The server may have created other entries itself, as a leader or when it bootstrapped.
      // That a term has had both leaders is for election_safety to judge.
      if (!follower.led_by_others.contains(at.term) || at.term == follower.led_by_itself) return;
      // It does not store a rival of a committed entry, and may answer with its commit index. That
      // a leader sends one is for leader_completeness to judge.
      const bool is_already_committed = at.index <= step.before.commit_index;
      if (is_already_committed) return;
      if (news.first == 0) news.first = at.index;
      news.last = at.index;
    });
    if (news.first > 0) follower.unsynced.push_back(news);
    if (follower.unsynced.size() > kKeptRequests) follower.unsynced.pop_front();
  }

  Known<kOfServer, Follower> followers_;
};

}  // namespace

std::unique_ptr<Check> acknowledged_when_durable() {
  return std::make_unique<Acknowledgements>();
}

}  // namespace checks::from_wire
