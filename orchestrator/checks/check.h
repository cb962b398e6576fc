// SPDX-License-Identifier: Apache-2.0
// The base of all checks. A check receives the events of a run one by one and gives a verdict at
// the end. It relies only on the order that evidence::Observer promises, so the same check works
// during a run and on the folder of a finished one. It reports the first violation that it finds.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "orchestrator/checks/verdict.h"
#include "orchestrator/evidence/events.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/replay/replay.h"
#include "proxy/wire/result.h"

namespace checks {

struct Ending {
  // No line of the evidence is missing. Only then may a check conclude that something did not
  // happen because no line reports it.
  bool whole = true;
  // Why a violation may be an error of the evidence; empty if it can't be one. The verdict is then
  // unknown instead of `fail`.
  std::string doubt{};
};

class Check : public evidence::Observer {
 public:
  // Call it once, before the first event. `run` must receive each event before the check does.
  void attach(const replay::Replay& run) { run_ = &run; }
  // The replay is about to forget what was settled before the horizon. A check that needs it later
  // judges it now, and forgets what it knows about it, too.
  virtual void settle(const replay::Horizon&) {}
  // The check has found a violation, so the run may be stopped.
  bool failed() const { return violation_.has_value(); }
  // Call it once, after the last event.
  CheckResult finish(std::string name, const Ending& ending);

 protected:
  // The state of the run after the current event.
  const replay::Replay& run() const { return *run_; }

  // Records a violation; only the first one counts. `message` names the rule with its section of
  // the paper, and the nodes, terms and entries that break it. `lines` prove it; an element with
  // line number 0 is ignored. `involved` names other nodes whose logs the report shows around that
  // time. For example, if n1 counted a vote that n3 never gave, no line of n3 proves it, but n3's
  // log helps the reader.
  void violated(BrokenRule rule, std::string message, std::vector<evidence::Where> lines,
                std::vector<Involved> involved = {});
  void violated(std::string message, std::vector<evidence::Where> lines,
                std::vector<Involved> involved = {});

  // The result if there was no violation. conclude() may still report one.
  struct Conclusion {
    std::string saw;      // the basis of the verdict; if empty, the verdict is unknown
    std::string unknown;  // why the verdict is unknown; empty if it is known
    bool applies = true;  // false: the run has nothing that the check judges
    std::vector<Amount> documented{};
  };
  virtual Conclusion conclude(const Ending& ending) = 0;
  static Conclusion having_seen(std::string saw, std::string unknown = {}) {
    return {std::move(saw), std::move(unknown), true};
  }
  static Conclusion cannot_tell(std::string why) { return {{}, std::move(why), true}; }

 private:
  struct Violation {
    std::vector<BrokenRule> broken;
    std::string message;
    std::vector<evidence::Where> lines;
    std::vector<Involved> involved;
  };
  const replay::Replay* run_ = nullptr;
  std::optional<Violation> violation_;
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
// Fails if a name is not in scenario::check_names(). A check is not applicable unless `run` offers
// the evidence that it needs.
squall::Result<std::vector<NamedCheck>> make_checks(const std::vector<std::string>& names,
                                                    const replay::Replay& run);
// The check of the run's workload, if that has one of its own.
std::optional<NamedCheck> make_workload_check(std::string_view workload, const replay::Replay& run);
// The checks that judge every run, whatever checks its scenario names.
std::vector<NamedCheck> make_mandatory_checks(const replay::Replay& run);

}  // namespace checks
