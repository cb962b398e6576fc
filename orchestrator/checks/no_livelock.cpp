// SPDX-License-Identifier: Apache-2.0
// No program repeats a request to another node forever, without backoff and with the same reply.
// Its host sees all of its messages, while the log repeats only a part of them. So the host finds
// the loop (node/hosts/program/livelock.h), writes a line about it, and ends the program. A program
// may also report a livelock itself, as the lab's shim does when retries pile up.
//
// Example: a leader resends a rejected append at once, and never lowers its next index.
#include <fmt/format.h>

#include "orchestrator/checks/checks.h"

namespace checks {
namespace {

const Rule kEndlessRequests{"no_livelock.endless_requests", Rule::resource, "Robustness",
                            "a program does not repeat a request endlessly."};

class NoLivelock final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    const auto* printed = std::get_if<evidence::Printed>(&event.detail);
    if (printed == nullptr || printed->facts.type != node::LineType::livelock) return;
    violated({kEndlessRequests}, fmt::format("Livelock: {}", printed->facts.detail), {event.where});
  }

  // It detects only one kind of livelock, so finding none is not a pass.
  Conclusion conclude(const Ending&) override { return {.applies = false}; }
};

}  // namespace

std::unique_ptr<Check> no_livelock() {
  return std::make_unique<NoLivelock>();
}

}  // namespace checks
