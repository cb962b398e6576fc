// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/trial.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <ctime>

#include <sys/resource.h>

#include "node/output/crash_identity.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/engine/explanation.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/policy/ledger.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/seconds.h"
#include "proxy/wire/utf8.h"

namespace search {
namespace {

// A simulated node in an infinite loop stops virtual time, so time_limit alone would never end it.
// A trial may run twice: in memory, and with files.
void limit_cpu_time(const scenario::Scenario& scenario) {
  rlimit limit{};
  ::getrlimit(RLIMIT_CPU, &limit);
  static const rlim_t kOfTheUser = limit.rlim_cur;
  const auto seconds =
      2 * scenario.time_limit / std::chrono::seconds(1) + std::clock() / CLOCKS_PER_SEC;
  limit.rlim_cur = std::min(kOfTheUser, 60 + static_cast<rlim_t>(seconds));
  ::setrlimit(RLIMIT_CPU, &limit);
}

TrialVerdict trial_verdict_of(checks::Verdict verdict) {
  if (verdict == checks::Verdict::pass) return TrialVerdict::pass;
  return verdict == checks::Verdict::fail ? TrialVerdict::fail : TrialVerdict::unknown;
}

std::vector<Documented> documented_sums(const checks::Result& result) {
  std::vector<Documented> all;
  for (const checks::Amount& amount : report::documented_in(result)) {
    const auto known = std::ranges::find(all, amount.what, &Documented::what);
    Documented& sum = known == all.end() ? all.emplace_back() : *known;
    const std::uint64_t count = sum.count + amount.count;
    sum = {amount.what, count, sum.of + amount.of, count > 0 ? 1U : 0U, count, result.seed};
  }
  return all;
}

// A run has room for one observer.
class TrialObservers final : public evidence::Observer {
 public:
  explicit TrialObservers(Coverage* coverage) : coverage_(coverage) {}
  void on_node(const evidence::NodeEvent& event) override {
    stuck_.on_node(event);
    events_.on_node(event);
    if (coverage_) coverage_->on_node(event);
  }
  void on_operation(const evidence::Operation& operation) override {
    if (coverage_) coverage_->on_operation(operation);
  }
  void on_fault(const evidence::FaultEvent& event) override {
    events_.on_fault(event);
    if (const auto* test = std::get_if<evidence::TestEvent>(&event.detail)) on_test(test->report);
    if (coverage_) coverage_->on_fault(event);
  }
  void on_network(const evidence::NetworkEvent& event) override {
    if (coverage_) coverage_->on_network(event);
  }
  void on_caught_up() override {
    if (coverage_) coverage_->on_caught_up();
  }
  const report::StuckNodes& stuck() const { return stuck_; }
  const ServerEvents& events() const { return events_; }
  const std::vector<Sometimes>& sometimes() const { return sometimes_; }

 private:
  void on_test(const node::TestReport& report) {
    const bool has_held = report.what == node::TestNews::sometimes_held;
    if (has_held || report.what == node::TestNews::sometimes_missed)
      add_sometimes(sometimes_, {report.assertion, has_held});
  }

  evidence::Observer* coverage_;
  report::StuckNodes stuck_;
  ServerEvents events_;
  std::vector<Sometimes> sometimes_;
};

// No rule is broken, so only the first words tell the reasons of one check apart.
std::string signature_of_unknown(const checks::CheckResult& check) {
  constexpr int kWords = 12;
  const std::string words = node::without_values(check.message);
  std::size_t end = 0;
  for (int word = 0; word < kWords && end != std::string::npos; ++word)
    end = words.find(' ', end + 1);
  return fmt::format("{}: {}", check.name, words.substr(0, end));
}

// The checks that need the finish cannot pass a run that was cut short, but the others do.
std::string account_of_interrupted(const checks::Result& result) {
  std::string text;
  for (const checks::CheckResult& check : result.checks) {
    if (check.verdict == checks::Verdict::unknown &&
        !checks::is_about(check.name, checks::about::kEvidenceFiles))
      text += report::indented(fmt::format("not checked: {}: {}", check.name, check.message), 2);
  }
  const auto passed =
      std::ranges::count(result.checks, checks::Verdict::pass, &checks::CheckResult::verdict);
  return fmt::format("  no violation in what ran: {} passed\n{}",
                     evidence::count(static_cast<std::uint64_t>(passed), "check"), text);
}

Trial trial_of(const engine::FinishedRun& run, const engine::KnownFailures& listed) {
  constexpr std::size_t kMessageBytes = 2000;
  Trial trial;
  trial.folder = run.folder.string();
  trial.seconds = run.result.numbers.seconds;
  trial.recoveries = Recoveries::of_run(run.result.operations, run.result.seed);
  for (const checks::LedgerEntry& entry : checks::ledger_of(run.result.checks)) {
    if (!entry.why_unchecked().empty())
      trial.recoveries.suspended[entry.why_unchecked()][entry.rule] = 1;
  }
  for (const checks::Growth& growth : run.result.growth)
    trial.growth[growth.resource] = growth.text;
  trial.documented = documented_sums(run.result);
  trial.tests = run.result.tests;
  const bool is_cut_short =
      run.exit_code >= engine::kSignalled && run.result.verdict != checks::Verdict::fail;
  if (is_cut_short || !run.error.empty()) {
    trial.verdict = run.error.empty() ? TrialVerdict::interrupted : TrialVerdict::harness_error;
    trial.reason = run.error.empty() ? "a signal interrupted the run" : run.error;
    trial.signal = static_cast<std::uint64_t>(std::max(run.exit_code - engine::kSignalled, 0));
    if (run.error.empty()) trial.account = account_of_interrupted(run.result);
    return trial;
  }
  trial.verdict = trial_verdict_of(run.result.verdict);
  if (run.has_finished_early) trial.signal = SIGINT;
  if (run.exit_code == engine::kPass) return trial;
  trial.random_offsets = run.tally.random_offsets;
  if (run.faults) trial.faults = *run.faults;
  trial.options = run.options;
  const engine::KnownFailures known = listed.for_run(trial.options, trial.faults);
  // A run with known and new failures counts, and is shrunk, as the first of the new ones.
  const std::optional<checks::Result> news = known.news_in(run.result, run.reason.check);
  const report::Reason reason = news ? report::reason_for(*news, run.folder) : run.reason;
  trial.check = reason.check;
  trial.reason = reason.line;
  trial.where = reason.where;
  trial.account = report::short_account(run.result, run.folder, false) + engine::text_of(run.clues);
  trial.broken = known.with_new_first(engine::rules_broken_in(run.result, trial.check));
  trial.is_known = known.covers(trial.broken);
  for (const checks::BrokenRule& rule : trial.broken)
    trial.signatures.push_back(engine::signature_of(rule));
  for (const checks::CheckResult& check : run.result.checks) {
    if (check.verdict != run.result.verdict) continue;
    const bool decides = check.name == trial.check;
    if (decides) trial.message = squall::first_bytes(check.message, kMessageBytes);
    if (check.verdict == checks::Verdict::fail) continue;
    trial.signatures.insert(decides ? trial.signatures.begin() : trial.signatures.end(),
                            signature_of_unknown(check));
  }
  return trial;
}

std::vector<std::string> traits_of_cluster(const scenario::Scenario& scenario) {
  std::vector<std::string> traits{evidence::count(scenario.cluster.nodes, "node")};
  const auto& settings = scenario.cluster.settings;
  const auto is_set = [&settings](const char* name) {
    const auto& taken = scenario::kind_of(settings).settings;
    return std::ranges::contains(taken, name) || std::ranges::contains(taken, "all");
  };
  if (is_set("pre_vote") && !settings.raft.pre_vote) traits.emplace_back("no pre-vote");
  if (is_set("check_quorum") && !settings.raft.check_quorum) traits.emplace_back("no quorum check");
  return traits;
}

// The newest folder of this seed without a result. After a signal, result.json may hold an error.
std::string abandoned_folder(const TrialRequest& request, bool is_signalled = false) {
  std::string newest;
  std::error_code missing;
  for (const auto& run :
       std::filesystem::directory_iterator(request.options.out / request.scenario.name, missing)) {
    const std::string path = run.path().string();
    if (!path.ends_with(fmt::format("Z-{}", request.scenario.seed))) continue;
    if (is_signalled || !std::filesystem::exists(evidence::RunFolder{path}.result()))
      newest = std::max(newest, path);
  }
  return newest;
}

}  // namespace

Trial run_trial(const TrialRequest& request, Coverage* coverage) {
  if (request.options.simulate) limit_cpu_time(request.scenario);
  engine::ScenarioRunOptions options = request.options;
  TrialObservers observers(coverage);
  options.observer = &observers;
  options.reads_ahead = !options.simulate;  // other trials use the other CPUs
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  const raft::Time began = proxy::monotonic_now();
  const engine::FinishedRun run = engine::run_scenario(request.scenario, options, silent);
  Trial trial = trial_of(run, request.known ? *request.known : engine::KnownFailures{});
  trial.wall_seconds = squall::in_seconds(proxy::monotonic_now() - began);
  trial.workload = workload_of(request.scenario);
  if (const auto& kind = scenario::kind_of(request.scenario.cluster.settings);
      kind.speaks.is_binary()) {
    for (const auto& [name, use] : kind.server().actions)
      trial.recoveries.actions.try_emplace(name);
  }
  if (trial.verdict == TrialVerdict::fail) {
    trial.stuck = observers.stuck().waits();
  }
  trial.nodes = request.scenario.cluster.nodes;
  trial.cluster = traits_of_cluster(request.scenario);
  trial.sometimes = observers.sometimes();
  if (!coverage) return trial;
  trial.activity = coverage->activity();
  trial.activity[kRunTime] = static_cast<std::uint64_t>(1000 * trial.seconds);
  trial.activity["terms"] = std::max<std::uint64_t>(trial.activity["terms"], run.tally.terms);
  trial.activity[kLongestOutage] =
      static_cast<std::uint64_t>(1000 * trial.recoveries.longest.seconds);
  trial.events = observers.events().counts(scenario::kind_of(request.scenario.cluster.settings));
  trial.points.assign(coverage->points().begin(), coverage->points().end());
  for (const checks::Situation& situation : checks::all_situations()) {
    if (run.result.points[situation.point] > 0)
      trial.points.push_back(fmt::format("rule: {}", situation.id));
  }
  return trial;
}

std::string workload_of(const scenario::Scenario& scenario) {
  const std::optional<scenario::WorkloadSpec>& workload = scenario.workload;
  if (!workload) return {};
  return std::string(workload->is_of_registers() ? workloads::kRegisters
                                                 : scenario::name_of(workload->type));
}

int exit_code_of(TrialVerdict verdict) {
  switch (verdict) {
    case TrialVerdict::pass:
      return engine::kPass;
    case TrialVerdict::fail:
      return engine::kFail;
    case TrialVerdict::unknown:
      return engine::kUnknown;
    case TrialVerdict::harness_error:
    case TrialVerdict::interrupted:
      break;
  }
  return engine::kHarnessError;
}

// The worker is squall's process, so its crash implicates only squall's own Raft, which runs in it.
// The host of a library catches the crashes within that, and programs have processes of their own.
Trial trial_without_result(const TrialRequest& request, const engine::WorkerEnd& end) {
  Trial trial;
  trial.folder = abandoned_folder(request);
  trial.workload = workload_of(request.scenario);
  const auto by = [&](int signal) { return end.signal == signal; };
  const auto is_own = [](const scenario::NodeKind* kind) {
    return *kind == scenario::default_kind();
  };
  if (request.options.simulate &&
      std::ranges::all_of(scenario::kinds_of(request.scenario), is_own) &&
      std::ranges::any_of(std::array{SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL}, by)) {
    trial.verdict = TrialVerdict::fail;
    trial.check = "no_crash";
    trial.reason = fmt::format("no_crash: {} ended the process of the nodes", end.text());
    trial.broken = {
        {std::string(checks::kCrashed.id), node::identity_of_crash({}, end.exit_code, end.signal)}};
    trial.is_known = request.known && request.known->covers(trial.broken);
  } else if (by(SIGXCPU)) {
    trial.verdict = TrialVerdict::unknown;
    trial.check = "evidence";
    trial.reason = "evidence: the run used up its processor time; a node may loop for ever";
  } else {
    trial.verdict = TrialVerdict::harness_error;
    trial.reason = "a run ended without a result" +
                   (end.is_normal() ? "" : ": squall's own process ended with " + end.text());
  }
  trial.account = report::indented(trial.reason, 2);
  trial.signatures = {trial.broken.empty() ? trial.reason
                                           : engine::signature_of(trial.broken.front())};
  if (request.options.keep == engine::Keep::never && !trial.folder.empty()) {
    std::filesystem::remove_all(std::exchange(trial.folder, ""));
  }
  return trial;
}

Trial unjudged_trial(const TrialRequest& request, int signal) {
  Trial trial;
  trial.verdict = TrialVerdict::interrupted;
  trial.signal = static_cast<std::uint64_t>(signal);
  trial.account = "  the checks did not finish in time; 'squall check' checks the folder\n";
  if (!engine::begins_in_memory(request.scenario, request.options))
    trial.folder = abandoned_folder(request, true);
  return trial;
}

Trial unfinished_trial(const TrialRequest& request, const std::string& folder, double seconds) {
  Trial trial;
  trial.check = kUnfinished;
  trial.message = fmt::format("the time was up, and squall ended the run after {:.0f} s", seconds);
  trial.reason = fmt::format("{}: {}", trial.check, trial.message);
  trial.signatures = {trial.check};
  trial.folder = folder;
  trial.nodes = request.scenario.cluster.nodes;
  trial.workload = workload_of(request.scenario);
  trial.wall_seconds = seconds;
  return trial;
}

}  // namespace search
