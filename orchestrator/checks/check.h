// SPDX-License-Identifier: Apache-2.0
// The base of all checks. A check receives the events of a run one by one and gives a verdict at
// the end. It relies only on the order that evidence::Observer promises, so the same check works
// during a run and on the folder of a finished one. It reports violations, and knows nothing of
// what may excuse them: ruling.h asks the policy.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/policy/ledger.h"
#include "orchestrator/policy/model.h"
#include "orchestrator/policy/policy.h"
#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/replay.h"
#include "proxy/wire/result.h"

namespace checks {

class Check : public evidence::Observer {
 public:
  // Call it once, before the first event. `run` must receive each event before the check does.
  void attach(const replay::Replay& run) { run_ = &run; }
  // The replay is about to forget what was settled before the horizon. A check that needs it later
  // judges it now, and forgets what it knows about it, too.
  virtual void settle(const replay::Horizon&) {}
  // After finish(): the result may be wrong because of what settle() has forgotten. The judge then
  // gives the whole run to a new check, and never lets that one settle.
  bool needs_whole_run() const { return needs_whole_run_; }
  // The check has found a violation for which the run may be stopped.
  bool failed() const { return failed_; }
  // Call it once, after the last event.
  CheckResult finish(std::string name, const Ending& ending);

 protected:
  // The state of the run after the current event.
  const replay::Replay& run() const { return *run_; }

  Model model() const { return model_of(run().incidents().terms()); }

  // Returns whether the rule applies on the terms of the run. If not, the ledger says why.
  bool is_owed(const Rule& rule) { return ledger_.admits(rule, run().incidents().terms()); }
  template <class RuleOrBits>
  RuleStatus status(const RuleOrBits& of) const {
    return status_of(of, run().incidents().terms());
  }

  void ask_for_whole_run() { needs_whole_run_ = true; }

  // Call it at each occasion to judge the rule. It returns false, and suspends the rule, if there
  // is an `obstacle`, which completes "not judged, because ...".
  bool judges(const Rule& rule, raft::Time at, std::string_view obstacle = {});
  void suspend(const Rule& rule, raft::Time since, std::string_view obstacle) {
    ledger_.suspend(rule, since - run().incidents().start(), obstacle);
  }
  Ledger& ledger() { return ledger_; }

  // Call it for every violation, so that an excused one hides no other.
  void report(Violation violation);
  // Reports it if the interpreter has waited in vain for what a rule of this check demands.
  void report_overdue(std::string_view check, const evidence::FaultEvent& event);
  // For a check that can't go on after a violation: only the first call counts. `message` names the
  // rule with its section of the paper, and the nodes, terms and entries that break it. `lines`
  // prove it; an element with line number 0 is ignored. `involved` names other nodes whose logs the
  // report shows around that time. For example, if n1 counted a vote that n3 never gave, no line of
  // n3 proves it, but n3's log helps the reader.
  void violated(Offence rule, std::string message, std::vector<evidence::Where> lines,
                std::vector<Involved> involved = {});

  // The result if there was no violation. conclude() may still report one.
  using Conclusion = Findings;
  virtual Conclusion conclude(const Ending& ending) = 0;
  static Conclusion having_seen(std::string saw, std::string unknown = {}) {
    return {std::move(saw), std::move(unknown), true};
  }
  static Conclusion cannot_tell(std::string why) { return {{}, std::move(why), true}; }

 private:
  const replay::Replay* run_ = nullptr;
  std::vector<Violation> violations_;
  Ledger ledger_;
  bool failed_ = false;
  bool needs_whole_run_ = false;
};

struct NamedCheck {
  std::string name;
  std::unique_ptr<Check> check;
  // A violation may consist in the absence of lines: n1 led, and nothing disturbed it, but nothing
  // was committed. If evidence is missing, such a check can't fail.
  bool rests_on_absence = false;
  // The check is not applicable to a run whose format does not record this.
  std::optional<evidence::Fact> relies_on{};
};
// Fails if a name is not in checks::check_names(). A check is not applicable unless `run` offers
// the evidence that it needs.
squall::Result<std::vector<NamedCheck>> make_checks(const std::vector<std::string>& names,
                                                    const replay::Replay& run);
// The check of the run's workload, if that has one of its own.
std::optional<NamedCheck> make_workload_check(std::string_view workload, const replay::Replay& run);
// The checks that judge every run, whatever checks its scenario names.
std::vector<NamedCheck> make_mandatory_checks(const replay::Replay& run);

}  // namespace checks
