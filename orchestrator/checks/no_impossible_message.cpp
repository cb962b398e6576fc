// SPDX-License-Identifier: Apache-2.0
// No node receives a message that a correct node can't send. Nodes refuse such a message and log
// it. The proxy neither creates nor changes messages, so the sender is at fault.
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/received.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kImpossibleMessage{"no_impossible_message.refused", Rule::safety, "Figure 2",
                              "no node gets a message that no correct node sends."};

class NoImpossibleMessage final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
      ++incarnations_;
      if (started->compaction) snapshot_limits_.insert(started->compaction->max_snapshot_bytes);
    }
    const auto* refused = std::get_if<evidence::Refused>(&event.detail);
    if (refused == nullptr) return;
    ++refused_;
    const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
    if (received == nullptr) {
      return violated({kImpossibleMessage},
                      fmt::format("No impossible message: {} refused a message that no correct "
                                  "node sends: {}.",
                                  node::node_name(event.node), refused->reason),
                      {event.where});
    }
    if (is_between_the_limits(*received)) {
      limits_differ_ = true;
      return;
    }
    const std::string sender = evidence::name_of_node(received->src);
    violated({kImpossibleMessage},
             fmt::format("No impossible message: {} sent a message that no correct node sends, and "
                         "{} refused it: {}. It was {}.",
                         sender, node::node_name(event.node), refused->reason, describe(*received)),
             {event.where}, {{received->src, event.at}});
  }

  Conclusion conclude(const Ending&) override {
    ledger().count(kImpossibleMessage, incarnations_);
    if (incarnations_ == 0) return {};
    if (limits_differ_)
      return cannot_tell("a snapshot was refused, but max_snapshot_bytes differs between nodes");
    return having_seen(
        fmt::format("{}, {} refused", evidence::count(incarnations_, "incarnation"),
                    refused_ == 0 ? "no message" : evidence::count(refused_, "message")));
  }

 private:
  // Such a snapshot is right for its sender, and too large for its receiver.
  bool is_between_the_limits(const evidence::MessageCause& received) const {
    const auto* chunk = std::get_if<evidence::InstallSnapshot>(&received.message);
    return chunk && !snapshot_limits_.empty() && chunk->size > *snapshot_limits_.begin() &&
           chunk->size <= *snapshot_limits_.rbegin();
  }

  std::set<std::uint64_t> snapshot_limits_;
  bool limits_differ_ = false;
  std::uint64_t incarnations_ = 0;
  std::uint64_t refused_ = 0;
};

}  // namespace

std::unique_ptr<Check> no_impossible_message() {
  return std::make_unique<NoImpossibleMessage>();
}

}  // namespace checks
