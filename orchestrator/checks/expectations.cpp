// SPDX-License-Identifier: Apache-2.0
// Every expectation of the scenario was met. A failed expectation about time is unknown instead of
// a failure if a process ran late shortly before. A step that was impossible is unknown, too: the
// scenario is at fault, not the system.
#include <fmt/format.h>

#include "node/output/crash_identity.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

Offence rule_of(const evidence::Expectation& unmet) {
  if (!unmet.identity.empty()) return {kClerksFailed, unmet.identity};
  return {kUnmet, node::without_values(unmet.text)};
}

class Expectations final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
      checks_ = started->checks;
    const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
    if (!expectation) return;
    const Rule* own = expectation->rule.empty() ? nullptr : find_rule(expectation->rule);
    if (own && (!checks_ || std::ranges::count(*checks_, own->check()) > 0)) return;
    ++seen_;
    if (expectation->met) return;
    Violation unmet{.broken = rule_of(*expectation),
                    .account = fmt::format("Expected: {}. Observed: {}", expectation->text,
                                           expectation->observed),
                    .lines = {event.where},
                    .seen = event.at};
    for (const std::uint32_t line : expectation->history_lines)
      unmet.lines.insert(unmet.lines.end() - 1, {evidence::Where::kHistory, line});
    switch (expectation->about) {
      case evidence::Expectation::About::safety:
        return report(std::move(unmet));
      case evidence::Expectation::About::time:
        unmet.late = Timing{event.at - raft::Duration(expectation->span_us)};
        return report(std::move(unmet));
      case evidence::Expectation::About::scenario:
        if (!impossible_.empty()) return;
        impossible_ = std::move(unmet.account);
        obstacle_ = expectation->observed;
        is_undecided_ = expectation->is_undecided;
        return;
    }
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion =
        having_seen(fmt::format("{} checked", evidence::count(seen_, "expectation")));
    ledger().count(kUnmet, seen_);
    conclusion.applies = seen_ > 0;
    if (is_undecided_) {
      conclusion.unknown = fmt::format("A limit could not be checked. {}.", impossible_);
      conclusion.gist = fmt::format("a limit could not be checked: {}.", obstacle_);
    } else if (!impossible_.empty()) {
      conclusion.unknown =
          fmt::format("{}The scenario could not go on. {}.", advice(), impossible_);
      conclusion.gist = fmt::format("impossible step: {}.", obstacle_);
    }
    return conclusion;
  }

 private:
  // If the evidence shows that the node had acknowledged such data, no_crash fails.
  std::string advice() const {
    const std::vector<raft::NodeId> stopped = run().disks().stopped_on_lost_cache();
    if (stopped.empty()) return {};
    return fmt::format(
        "{} has stopped for good: a power loss removed what its failed sync had left in the page "
        "cache. To survive that, a node writes such data again when it starts. ",
        node::node_name(stopped.front()));
  }

  std::string impossible_;                // the first one about the scenario
  std::string obstacle_;                  // its `observed` text
  std::optional<std::vector<std::string>> checks_;  // each reports the waits for its own rules
  bool is_undecided_ = false;
  std::uint64_t seen_ = 0;
};

}  // namespace

std::unique_ptr<Check> expectations() {
  return std::make_unique<Expectations>();
}

}  // namespace checks
