// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/trial.h"

#include <algorithm>
#include <csignal>
#include <ctime>

#include <sys/resource.h>

#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/campaign/failure.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/utf8.h"

namespace commands {
namespace {

// A simulated node in an endless loop stops virtual time, so time_limit alone would never end it.
// A trial may run twice: in memory, and with files.
void limit_processor_time(const scenario::Scenario& scenario) {
  rlimit limit{};
  ::getrlimit(RLIMIT_CPU, &limit);
  static const rlim_t kOfTheUser = limit.rlim_cur;
  const auto seconds =
      2 * scenario.time_limit / std::chrono::seconds(1) + std::clock() / CLOCKS_PER_SEC;
  limit.rlim_cur = std::min(kOfTheUser, 60 + static_cast<rlim_t>(seconds));
  ::setrlimit(RLIMIT_CPU, &limit);
}

search::TrialVerdict trial_verdict_of(checks::Verdict verdict) {
  if (verdict == checks::Verdict::pass) return search::TrialVerdict::pass;
  return verdict == checks::Verdict::fail ? search::TrialVerdict::fail
                                          : search::TrialVerdict::unknown;
}

std::vector<search::Documented> documented_sums(const checks::Result& result) {
  std::vector<search::Documented> all;
  for (const checks::Amount& amount : report::documented_in(result)) {
    const auto known = std::ranges::find(all, amount.what, &search::Documented::what);
    search::Documented& sum = known == all.end() ? all.emplace_back() : *known;
    const std::uint64_t count = sum.count + amount.count;
    sum = {amount.what, count, sum.of + amount.of, count > 0 ? 1U : 0U, count, result.seed};
  }
  return all;
}

search::Trial trial_of(const FinishedRun& run) {
  constexpr std::size_t kMessageBytes = 2000;
  search::Trial trial;
  trial.folder = run.folder.string();
  trial.seconds = run.result.numbers.seconds;
  const bool is_cut_short =
      run.exit_code >= kSignalled && run.result.verdict != checks::Verdict::fail;
  if (is_cut_short || !run.error.empty()) {
    trial.verdict =
        run.error.empty() ? search::TrialVerdict::interrupted : search::TrialVerdict::harness_error;
    trial.reason = run.error.empty() ? "a signal interrupted the run" : run.error;
    trial.signal = static_cast<std::uint64_t>(std::max(run.exit_code - kSignalled, 0));
    return trial;
  }
  trial.verdict = trial_verdict_of(run.result.verdict);
  trial.documented = documented_sums(run.result);
  if (run.exit_code == kPass) return trial;
  if (run.faults) trial.faults = *run.faults;
  trial.check = run.reason.check;
  trial.reason = run.reason.line;
  trial.where = run.reason.where;
  trial.account = report::short_account(run.result, run.folder, false) + run.stuck;
  for (const checks::CheckResult& check : run.result.checks) {
    if (check.verdict != run.result.verdict) continue;
    const auto place =
        check.name == trial.check ? trial.signatures.begin() : trial.signatures.end();
    const std::string rule = search::signature_of(check.name, check.message);
    trial.signatures.insert(place, run.faults ? search::with_faults(rule, *run.faults) : rule);
    if (check.name == trial.check)
      trial.message = squall::first_bytes(check.message, kMessageBytes);
  }
  return trial;
}

// The newest folder of this seed without a result.
std::string abandoned_folder(const TrialRequest& request) {
  std::string newest;
  std::error_code missing;
  for (const auto& run :
       std::filesystem::directory_iterator(request.options.out / request.scenario.name, missing)) {
    const std::string path = run.path().string();
    if (!path.ends_with(fmt::format("Z-{}", request.scenario.seed))) continue;
    if (!std::filesystem::exists(evidence::RunFolder{path}.result()))
      newest = std::max(newest, path);
  }
  return newest;
}

}  // namespace

search::Trial run_trial(const TrialRequest& request, search::Coverage* coverage) {
  if (request.options.simulate) limit_processor_time(request.scenario);
  ScenarioRunOptions options = request.options;
  options.observer = coverage;
  options.reads_ahead = !options.simulate;  // other trials use the other processors
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  const raft::Time began = proxy::monotonic_now();
  search::Trial trial = trial_of(run_scenario(request.scenario, options, silent));
  trial.wall_seconds = std::chrono::duration<double>(proxy::monotonic_now() - began).count();
  trial.workload = workload_of(request.scenario);
  if (trial.verdict == search::TrialVerdict::fail) trial.account += caveats_text(request.scenario);
  trial.nodes = request.scenario.cluster.nodes;
  if (!coverage) return trial;
  trial.activity = coverage->activity();
  trial.points.assign(coverage->points().begin(), coverage->points().end());
  return trial;
}

std::string workload_of(const scenario::Scenario& scenario) {
  const std::optional<scenario::WorkloadSpec>& workload = scenario.workload;
  if (!workload) return {};
  return std::string(workload->is_of_registers() ? search::kWorkloads.front()
                                                 : name_of(workload->type));
}

int exit_code_of(search::TrialVerdict verdict) {
  switch (verdict) {
    case search::TrialVerdict::pass:
      return kPass;
    case search::TrialVerdict::fail:
      return kFail;
    case search::TrialVerdict::unknown:
      return kUnknown;
    case search::TrialVerdict::harness_error:
    case search::TrialVerdict::interrupted:
      break;
  }
  return kHarnessError;
}

// Only the signals of a program's own faults accuse the nodes.
search::Trial trial_without_result(const TrialRequest& request, const std::string& crash) {
  const auto by = [&](int signal) { return crash.starts_with(fmt::format("signal {} ", signal)); };
  search::Trial trial;
  trial.folder = abandoned_folder(request);
  trial.workload = workload_of(request.scenario);
  if (request.options.simulate && !scenario::has_scheduled_kind(request.scenario) &&
      (by(SIGSEGV) || by(SIGABRT) || by(SIGBUS) || by(SIGFPE) || by(SIGILL))) {
    trial.verdict = search::TrialVerdict::fail;
    trial.check = "no_crash";
    trial.reason = fmt::format("no_crash: {} ended the process of the nodes", crash);
  } else if (by(SIGXCPU)) {
    trial.verdict = search::TrialVerdict::unknown;
    trial.check = "evidence";
    trial.reason = "evidence: the run used up its processor time; a node may loop for ever";
  } else {
    trial.verdict = search::TrialVerdict::harness_error;
    trial.reason = "a run ended without a result" + (crash.empty() ? "" : ": " + crash);
  }
  trial.account = report::indented(trial.reason, 2);
  trial.signatures = {trial.reason};
  if (request.options.keep == Keep::never && !trial.folder.empty()) {
    std::filesystem::remove_all(std::exchange(trial.folder, ""));
  }
  return trial;
}

}  // namespace commands
