// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/check.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"

namespace checks {
namespace {

enum class Evidence : std::uint8_t { traces, history, faults };
struct Maker {
  const char* name;
  std::unique_ptr<Check> (*make)();
  Evidence needs;
  bool rests_on_absence = false;
};

class DoesNotApply final : public Check {
  Conclusion conclude(const Ending&) override { return {{}, {}, false}; }
};

constexpr Maker kChecks[] = {
    {"election_safety", election_safety, Evidence::traces},
    {"log_matching", log_matching, Evidence::traces},
    {"leader_completeness", leader_completeness, Evidence::traces},
    {"state_machine_safety", state_machine_safety, Evidence::traces},
    {"digests_recomputed", digests_recomputed, Evidence::traces},
    {"commit_safety", commit_safety, Evidence::traces},
    {"configuration_changes", configuration_changes, Evidence::traces},
    {"no_impossible_message", no_impossible_message, Evidence::traces},
    {"messages_as_sent", messages_as_sent, Evidence::traces},
    {"conformance", conformance, Evidence::traces},
    {"acknowledged_when_durable", acknowledged_when_durable, Evidence::traces},
    {"acknowledged_writes_survive", acknowledged_writes_survive, Evidence::traces},
    {"exactly_once", exactly_once, Evidence::traces},
    {"no_stale_read", no_stale_read, Evidence::history},
    {"monotonic_sessions", monotonic_sessions, Evidence::history},
    {"linearizable", linearizable, Evidence::history},
    {"liveness", liveness, Evidence::traces, true},
    {"convergence", convergence, Evidence::traces, true},
    {"no_crash", no_crash, Evidence::faults},
    {"within_limits", within_limits, Evidence::traces, true},
};

constexpr Maker kMandatory[] = {
    {"expectations", expectations, Evidence::faults, true},
    {"faults_took_effect", faults_took_effect, Evidence::faults},
    {"conservation", conservation, Evidence::faults},
};

}  // namespace

CheckResult Check::finish(std::string name, const Ending& ending) {
  const Conclusion end = conclude(ending);
  CheckResult result{std::move(name), Verdict::pass, end.saw, {}, {}};
  if (violation_ && !ending.doubt.empty()) {
    result.verdict = Verdict::unknown;
    result.message = fmt::format("{}. Because of that it is unknown whether this happened: {}",
                                 ending.doubt, violation_->message);
  } else if (violation_) {
    result.verdict = Verdict::fail;
    result.message = std::move(violation_->message);
    result.lines = std::move(violation_->lines);
    result.involved = std::move(violation_->involved);
  } else if (!end.applies) {
    result.verdict = Verdict::not_applicable;
  } else if (!end.unknown.empty()) {
    result.verdict = Verdict::unknown;
    result.message = end.unknown;
  } else if (end.saw.empty()) {
    result.verdict = Verdict::unknown;
    result.message = "saw nothing to judge";
  }
  return result;
}

void Check::violated(std::string message, std::vector<evidence::Where> lines,
                     std::vector<Involved> involved) {
  if (violation_) return;
  lines.erase(
      std::remove_if(lines.begin(), lines.end(), [](evidence::Where w) { return w.line == 0; }),
      lines.end());
  violation_ = Violation{std::move(message), std::move(lines), std::move(involved)};
}

squall::Result<std::vector<NamedCheck>> make_checks(const std::vector<std::string>& names,
                                                    const replay::Replay& run, bool traces) {
  std::vector<NamedCheck> checks;
  for (const std::string& name : names) {
    const auto* maker = std::find_if(std::begin(kChecks), std::end(kChecks),
                                     [&](const Maker& m) { return m.name == name; });
    if (maker == std::end(kChecks))
      return squall::Error{fmt::format("there is no check '{}'", name)};
    const bool applies = traces || maker->needs != Evidence::traces;
    checks.push_back({name, applies ? maker->make() : std::make_unique<DoesNotApply>(),
                      maker->rests_on_absence});
    checks.back().check->attach(run);
  }
  return checks;
}

std::vector<NamedCheck> make_mandatory_checks(const replay::Replay& run) {
  std::vector<NamedCheck> checks;
  for (const Maker& maker : kMandatory) {
    checks.push_back({maker.name, maker.make(), maker.rests_on_absence});
    checks.back().check->attach(run);
  }
  return checks;
}

}  // namespace checks
