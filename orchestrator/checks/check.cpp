// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/check.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/clients/from_clients.h"
#include "orchestrator/checks/ruling.h"
#include "orchestrator/checks/servers/from_servers.h"
#include "orchestrator/checks/wire/wire_check.h"
#include "orchestrator/scenario/check_names.h"
#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/workload.h"
#include "raft/assert.h"

namespace checks {
namespace {

namespace offer = evidence::offer;
constexpr unsigned kAnyKind = 0;

struct Maker {
  const char* name = nullptr;
  std::unique_ptr<Check> (*make)() = nullptr;
  unsigned needs = 0;
  bool rests_on_absence = false;
  std::optional<evidence::Fact> relies_on{};
};

class DoesNotApply final : public Check {
  Conclusion conclude(const Ending&) override { return {{}, {}, false}; }
};

// Of the rows with one name, the first one whose evidence is offered judges.
constexpr Maker kChecks[] = {
    {"election_safety", election_safety, offer::kRoles},
    {"log_matching", log_matching, offer::kCommits},
    {"leader_completeness", leader_completeness, offer::kCommits},
    {"state_machine_safety", state_machine_safety, offer::kApplied},
    {"digests_recomputed", digests_recomputed, offer::kStore},
    {"commit_safety", commit_safety, offer::kCommits},
    {"configuration_changes", configuration_changes, offer::kCauses},
    {"no_impossible_message", no_impossible_message, offer::kCauses},
    {"messages_as_sent", messages_as_sent, offer::kCauses},
    {"conformance", conformance, offer::kCauses},
    {"acknowledged_when_durable", acknowledged_when_durable, offer::kCommits},
    {"acknowledged_writes_survive", acknowledged_writes_survive, offer::kStore},
    {"exactly_once", exactly_once, offer::kStore},
    {"no_stale_read", no_stale_read, offer::kStore},
    {"monotonic_sessions", monotonic_sessions, offer::kApplied},
    {"linearizable", linearizable, offer::kRequests},
    {"liveness", liveness, offer::kCauses, true, evidence::Fact::end_of_slowness},
    {"convergence", convergence, offer::kStore, true},
    {"no_crash", no_crash, kAnyKind},
    {"within_limits", within_limits, offer::kCauses, true},
    {"acknowledged_writes_survive", from_clients::acknowledged_writes_survive, offer::kRequests},
    {"exactly_once", from_clients::exactly_once, offer::kSessions},
    {"no_stale_read", from_clients::no_stale_read, offer::kRequests},
    {"liveness", from_clients::liveness, offer::kRequests, true},
    {"convergence", from_clients::convergence, offer::kRequests, true},
    {"election_safety", from_wire::election_safety, offer::kTerms},
    {"election_safety", from_wire::election_safety, offer::kWire},
    {"log_matching", from_wire::log_matching, offer::kWire},
    {"leader_completeness", from_wire::leader_completeness, offer::kWire},
    {"commit_safety", from_wire::commit_safety, offer::kWire},
    {"configuration_changes", from_wire::configuration_changes, offer::kWire},
    {"acknowledged_when_durable", from_wire::acknowledged_when_durable, offer::kWire},
    {"conformance", from_wire::conformance, offer::kWire},
    {"state_machine_safety", from_servers::state_machine_safety, offer::kReplicas},
};

constexpr bool has_maker(std::string_view name) {
  return std::ranges::any_of(kChecks, [name](const Maker& maker) { return maker.name == name; });
}
constexpr bool has_known_name(const Maker& maker) {
  return std::ranges::count(scenario::kCheckNames, std::string_view(maker.name)) == 1;
}
static_assert(std::ranges::all_of(scenario::kCheckNames, has_maker), "a check has no row here");
static_assert(std::ranges::all_of(kChecks, has_known_name), "scenarios cannot name a check");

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
    return workload_.check(record, model()).findings;
  }

  const workloads::Descriptor& workload_;
  workloads::Recorder recorder_;
};

constexpr Maker kMandatory[] = {
    {"tests", from_servers::tests, kAnyKind},
    {"expectations", expectations, kAnyKind, true},
    {"declared_evidence", from_servers::declared_evidence, kAnyKind},
    {"faults_took_effect", faults_took_effect, kAnyKind},
    {"disk_faults_took_effect", disk_faults_took_effect, kAnyKind},
    {"service_met_faults", from_clients::service_met_faults, kAnyKind},
    {"only_written_values", from_clients::only_written_values, kAnyKind},
    {"conservation", conservation, kAnyKind},
    {"no_livelock", no_livelock, kAnyKind},
    {"forbidden_output", from_servers::forbidden_output, kAnyKind},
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
    ledger_.count(*tally.metric.rule, tally.of);
  for (const auto& [rule, what] : findings.allowed)
    ledger_.allow(*rule, what);
  for (const replay::Incidents::Extension& extension : run().incidents().extensions()) {
    const Rule* rule = find_rule(extension.rule);
    if (rule != nullptr && rule->check() == name) ledger_.allow(*rule, extension.what);
  }
  const bool is_judged_by_experiment =
      std::ranges::all_of(ledger_.entries(), [this](const LedgerEntry& entry) {
        return std::ranges::count(run().incidents().promises().judged_by_experiment, entry.rule) >
               0;
      });
  if (findings.judged == 0 && ledger_.is_suspended_throughout() && !is_judged_by_experiment &&
      run().incidents().was_asked_for(name)) {
    findings.applies = true;
    findings.unknown =
        "The scenario asks for this check, but it was " + suspension_notes(ledger_.entries()).at(0);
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
    const auto* maker = std::find_if(std::begin(kChecks), std::end(kChecks),
                                     [&](const Maker& m) { return m.name == name; });
    if (maker == std::end(kChecks))
      return squall::Error{fmt::format("there is no check '{}'", name)};
    maker = std::find_if(maker, std::end(kChecks),
                         [&](const Maker& m) { return m.name == name && run.offers(m.needs); });
    const bool applies = maker != std::end(kChecks);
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
  for (const Maker& maker : kMandatory) {
    checks.push_back({maker.name, maker.make(), maker.rests_on_absence, maker.relies_on});
    checks.back().check->attach(run);
  }
  return checks;
}

}  // namespace checks
