// SPDX-License-Identifier: Apache-2.0
// Every fault of the network met at least one message. A fault that met none tested nothing, so the
// verdict of the run is unknown, unless the scenario allows it by `may_not_match`. A rule of the
// proxy has the id of its fault.
//
// The same holds for a fault that let all its messages pass, such as a limit that was never
// reached. But if two faults drop a message, only the first one counts it; the second is then
// excused.
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

class FaultsTookEffect final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const auto* started = std::get_if<evidence::FaultStarted>(&event.detail);
    if (started && started->may_not_match) may_not_match_.insert(started->id);
  }

  void on_network(const evidence::NetworkEvent& event) override {
    if (const auto* added = std::get_if<evidence::RuleAdded>(&event.detail)) {
      matched_.try_emplace(added->rule);
      alone_.insert(added->rule);
    } else if (const auto* message = std::get_if<evidence::MessageEvent>(&event.detail)) {
      using Fate = evidence::MessageEvent::Fate;
      const bool adds_up = message->fate == Fate::delayed || message->fate == Fate::duplicated;
      if (!message->rule.empty() && !adds_up) alone_.clear();
    } else if (const auto* total = std::get_if<evidence::RuleTotal>(&event.detail)) {
      matched_[total->rule] = total->matched;
      if (total->affected == 0 && alone_.contains(total->rule)) idle_.insert(total->rule);
    }
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion;
    conclusion.applies = !matched_.empty();
    std::uint64_t effective = 0;
    for (const auto& [rule, matched] : matched_) {
      if (matched.value_or(0) > 0 && !idle_.contains(rule)) {
        ++effective;
      } else {
        if (conclusion.unknown.empty()) conclusion.unknown = why_unknown(rule, matched);
      }
    }
    conclusion.saw = fmt::format("{} of {} met messages", effective,
                                 evidence::count(matched_.size(), "link fault"));
    return conclusion;
  }

 private:
  std::string why_unknown(const std::string& rule, std::optional<std::uint64_t> matched) const {
    if (may_not_match_.contains(rule)) return {};
    if (!matched) {
      return fmt::format("{} has no rule_total of the fault '{}': the proxy ended early",
                         evidence::file_name(evidence::Where::kNetwork), rule);
    }
    return fmt::format(
        "the fault '{}' {}, so it tested nothing; `may_not_match: true` allows this", rule,
        *matched == 0 ? "met no message"
                      : fmt::format("affected 0 of {}", evidence::count(*matched, "message")));
  }

  std::map<std::string, std::optional<std::uint64_t>> matched_;  // nullopt: no rule_total so far
  std::set<std::string> may_not_match_;
  std::set<std::string> alone_;  // no message was dropped, held or damaged since they began
  std::set<std::string> idle_;   // alone, and without an effect
};

}  // namespace

std::unique_ptr<Check> faults_took_effect() {
  return std::make_unique<FaultsTookEffect>();
}

}  // namespace checks
