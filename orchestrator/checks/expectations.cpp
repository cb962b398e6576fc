// SPDX-License-Identifier: Apache-2.0
// Every expectation of the scenario was met. A failed expectation about time is unknown instead of
// a failure if a process ran late shortly before. A step that was impossible is unknown, too: the
// scenario is at fault, not the system.
#include <fmt/format.h>

#include "node/protocol/crash_cause.h"
#include "node/protocol/crash_identity.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

BrokenRule rule_of(const evidence::Expectation& unmet) {
  if (unmet.text == node::kClerksWork)
    return {"expectations.clerks_failed", node::identity_of_crash(unmet.observed, 1, 0)};
  return {"expectations.unmet", node::without_values(unmet.text)};
}

class Expectations final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
    if (!expectation) return;
    ++seen_;
    if (expectation->met) return;
    Unmet unmet{rule_of(*expectation),
                fmt::format("Expected: {}. Observed: {}", expectation->text, expectation->observed),
                event.at, event.where, raft::Duration(expectation->span_us)};
    switch (expectation->about) {
      case evidence::Expectation::About::safety:
        return violated(std::move(unmet.rule), std::move(unmet.message), {unmet.where});
      case evidence::Expectation::About::time:
        if (!unmet_) unmet_ = std::move(unmet);
        return;
      case evidence::Expectation::About::scenario:
        if (impossible_.empty()) impossible_ = std::move(unmet.message);
        return;
    }
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion =
        having_seen(fmt::format("{} judged", evidence::count(seen_, "expectation")));
    conclusion.applies = seen_ > 0;
    if (!impossible_.empty()) {
      conclusion.unknown = fmt::format("The scenario could not go on. {}.", impossible_);
    }
    if (!unmet_) return conclusion;
    const std::string late = run().lateness().worst_stall_at(unmet_->at, unmet_->span);
    if (late.empty()) {
      violated(unmet_->rule, unmet_->message, {unmet_->where});
    } else {
      conclusion.unknown =
          fmt::format("{}. But {}, which may be the reason.", unmet_->message, late);
    }
    return conclusion;
  }

 private:
  struct Unmet {
    BrokenRule rule;
    std::string message;
    raft::Time at{};
    evidence::Where where;
    raft::Duration span{};
  };

  std::optional<Unmet> unmet_;  // the first one about time
  std::string impossible_;      // the first one about the scenario
  std::uint64_t seen_ = 0;
};

}  // namespace

std::unique_ptr<Check> expectations() {
  return std::make_unique<Expectations>();
}

}  // namespace checks
