// SPDX-License-Identifier: Apache-2.0
// A follower syncs its log between the first arrival of an entry and its acknowledgement.
#include <fmt/format.h>

#include "orchestrator/checks/wire/wire_check.h"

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
    if (std::exchange(follower.syncs, step.server.syncs) != step.server.syncs)
      follower.unsynced.clear();
    if (!step.wire.is_sent && message.replicates()) on_request(step, follower);
    if (!step.wire.is_sent) return;
    if (message.type == WireType::append_entries_reply && message.success != false &&
        (!message.success || !message.log_index))
      suspend(kEarlyAck, step.event.at, kFieldMissing);
    if (!message.acknowledges() || follower.arrived.empty() || !judges_syncs(kEarlyAck, step))
      return;
    if (message.type == WireType::append_entries_reply) judged("acknowledgement");
    const auto found = follower.unsynced.find(message.term);
    if (found == follower.unsynced.end()) return;
    const std::uint64_t index = std::min(*message.log_index, found->second.last);
    if (index >= found->second.first && index > follower.snapshot_index)
      broke_before_sync(kEarlyAck, step, fmt::format("acknowledged entry {}", index),
                        found->second);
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
