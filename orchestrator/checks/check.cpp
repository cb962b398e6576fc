// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/check.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/ruling.h"
#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/workload.h"
#include "raft/assert.h"

namespace checks {
namespace {

class DoesNotApply final : public Check {
  Conclusion conclude(const Ending&) override { return {{}, {}, false}; }
};

constexpr bool has_maker(const CheckTraits& check) {
  const bool is_made_by_judge = check.runs >= CheckTraits::on_own_store;
  return is_made_by_judge != std::ranges::contains(kCheckMakers, check.name, &CheckMaker::name);
}
constexpr bool has_traits(const CheckMaker& maker) {
  return std::ranges::count(kCheckTraits, maker.name, &CheckTraits::name) == 1;
}
static_assert(std::ranges::all_of(kCheckTraits, has_maker), "a check has no row in checks.h");
static_assert(std::ranges::all_of(kCheckMakers, has_traits),
              "a check has no row in check_traits.h");

// It never stops a run, since only the whole run tells how much was lost.
class OfWorkload final : public Check {
 public:
  explicit OfWorkload(const workloads::Descriptor& workload) : workload_(workload) {}

  void on_operation(const evidence::Operation& event) override { recorder_.on_operation(event); }
  void on_fault(const evidence::FaultEvent& event) override { recorder_.on_fault(event); }
  void on_node(const evidence::NodeEvent& event) override { recorder_.on_node(event); }

 private:
  Conclusion conclude(const Ending&) override {
    const workloads::Record& record = recorder_.record();
    if (!record.unreadable.empty()) return cannot_tell(record.unreadable);
    return implementation_of(workload_).check(record, model()).findings;
  }

  const workloads::Descriptor& workload_;
  workloads::Recorder recorder_;
};

// A rule that was broken was judged, whether or not something has excused that.
void note_ruling(const CheckResult& result, Ledger& ledger) {
  const auto count_once = [&ledger](const Rule& rule) {
    const auto entry = std::ranges::find(ledger.entries(), rule.id, &LedgerEntry::rule);
    if (entry == ledger.entries().end() || entry->judged == 0) ledger.count(rule);
  };
  for (const BrokenRule& broken : result.broken)
    if (const Rule* rule = find_rule(broken.rule)) count_once(*rule);
  for (const Excused& excused : result.excused) {
    const Rule* rule = find_rule(excused.rule);
    if (rule == nullptr) continue;
    count_once(*rule);
    ledger.allow(*rule, "a violation with this possible cause: " + excused.cause_text(),
                 excused.count);
  }
}

}  // namespace

CheckResult Check::finish(std::string name, const Ending& ending) {
  RAFT_ASSERT(run_ != nullptr);
  Findings findings = conclude(ending);
  findings.violations.insert(findings.violations.begin(),
                             std::make_move_iterator(violations_.begin()),
                             std::make_move_iterator(violations_.end()));
  for (const Tally& tally : findings.tallies)
    if (is_owed(*tally.metric.rule)) ledger_.count(*tally.metric.rule, tally.of);
  for (const auto& [rule, what] : findings.allowed)
    ledger_.allow(*rule, what);
  for (const replay::Incidents::Extension& extension : run().incidents().extensions()) {
    const Rule* rule = find_rule(extension.rule);
    if (rule != nullptr && rule->check() == name) ledger_.allow(*rule, extension.what);
  }
  const bool is_judged_by_experiment =
      std::ranges::all_of(ledger_.entries(), [this](const LedgerEntry& entry) {
        return status(*find_rule(entry.rule)).is_left_to_experiment();
      });
  if (findings.judged == 0 && ledger_.is_suspended_throughout() && !is_judged_by_experiment &&
      run().incidents().was_asked_for(name)) {
    findings.applies = true;
    findings.unknown =
        "The scenario asks for this check, but it was " + suspension_notes(ledger_.entries()).at(0);
  }
  for (const auto& omission : run().incidents().omissions()) {
    const Rule* rule = find_rule(omission.detail.rule);
    if (rule != nullptr && rule->check() == name && !omission.detail.reason.empty())
      suspend(*rule, omission.at, omission.detail.reason);
  }
  CheckResult result = rule_on(std::move(name), findings, run(), ending);
  note_ruling(result, ledger_);
  result.ledger = ledger_.entries();
  result.judged = findings.judged;
  result.effects = findings.effects;
  for (const LedgerEntry& entry : result.ledger)
    result.judged = std::max(result.judged, entry.judged);
  return result;
}

bool Check::judges(const Rule& rule, raft::Time at, std::string_view obstacle) {
  obstacle.empty() ? ledger_.count(rule) : suspend(rule, at, obstacle);
  return obstacle.empty();
}

void Check::report(Violation violation) {
  RAFT_ASSERT(!violation.account.empty());
  std::erase_if(violation.lines, [](evidence::Where where) { return where.line == 0; });
  failed_ = failed_ || ends_the_run(violation, run());
  violations_.push_back(std::move(violation));
}

void Check::report_overdue(std::string_view check, const evidence::FaultEvent& event) {
  const auto* wait = std::get_if<evidence::Expectation>(&event.detail);
  const Rule* rule = wait == nullptr || wait->rule.empty() ? nullptr : find_rule(wait->rule);
  if (rule == nullptr || rule->check() != check) return;
  const raft::Duration span(wait->span_us);
  report({.broken = {*rule},
          .account = fmt::format("{} But {}.", rule->with_source(), wait->observed),
          .lines = {event.where},
          .seen = event.at,
          .nodes = {{wait->node, event.at}},
          .late = Timing{event.at - span, span / 2}});
}

void Check::violated(Offence rule, std::string message, std::vector<evidence::Where> lines,
                     std::vector<Involved> involved) {
  if (failed_) return;
  report({std::move(rule), std::move(message), std::move(lines), run().now(), std::move(involved)});
}

squall::Result<std::vector<NamedCheck>> make_checks(const std::vector<std::string>& names,
                                                    const replay::Replay& run) {
  std::vector<NamedCheck> checks;
  for (const std::string& name : names) {
    if (traits_of(name).runs != CheckTraits::if_chosen)
      return squall::Error{fmt::format("there is no check '{}'", name)};
    const auto* maker = std::ranges::find_if(
        kCheckMakers, [&](const CheckMaker& m) { return m.name == name && run.offers(m.needs); });
    const bool applies = maker != std::end(kCheckMakers);
    checks.push_back({name, applies ? maker->make() : std::make_unique<DoesNotApply>(),
                      applies && maker->rests_on_absence,
                      applies ? maker->relies_on : std::nullopt});
    checks.back().check->attach(run);
  }
  return checks;
}

std::optional<NamedCheck> make_workload_check(std::string_view workload,
                                              const replay::Replay& run) {
  const workloads::Descriptor* described = workloads::named(workload);
  if (described == nullptr) return std::nullopt;
  NamedCheck named{std::string(workload), std::make_unique<OfWorkload>(*described)};
  named.check->attach(run);
  return named;
}

std::vector<NamedCheck> make_mandatory_checks(const replay::Replay& run) {
  std::vector<NamedCheck> checks;
  for (const CheckMaker& maker : kCheckMakers) {
    if (traits_of(maker.name).runs == CheckTraits::if_chosen) continue;
    checks.push_back(
        {std::string(maker.name), maker.make(), maker.rests_on_absence, maker.relies_on});
    checks.back().check->attach(run);
  }
  return checks;
}

}  // namespace checks
