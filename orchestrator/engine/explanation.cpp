// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/explanation.h"

#include <fmt/format.h>

#include "orchestrator/engine/monitor/stack_saver.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/why/empty_state.h"
#include "orchestrator/report/why/failing_rpcs.h"
#include "orchestrator/report/why/faults_before.h"
#include "orchestrator/report/why/server_errors.h"
#include "orchestrator/report/why/service_failure_report.h"
#include "orchestrator/report/why/stuck_nodes.h"
#include "orchestrator/report/why/tracebacks.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/workloads/workload.h"

namespace engine {
namespace {

void find_faults_before_failure(const scenario::Scenario& scenario, FinishedRun& run) {
  if (run.result.verdict != checks::Verdict::fail || run.folder.empty()) return;
  const auto& all = run.result.checks;
  const auto first = std::ranges::find(all, run.reason.check, &checks::CheckResult::name);
  if (first == all.end()) return;
  const workloads::Descriptor* workload = workloads::named(first->name);
  std::vector<evidence::Where> lines = first->lines;
  if (workload != nullptr && workload->cites_final_reads && !lines.empty()) lines.resize(1);
  // A wrong message is wrong at once, whatever later line shows what it lacked.
  if (!lines.empty() && lines.front().file > evidence::Where::kNodes &&
      run.result.operations.wire.messages > 0)
    lines.resize(1);
  const report::BegunFaults begun = report::faults_before(run.folder, lines);
  run.faults.emplace(begun.names.begin(), begun.names.end());
  for (const std::string& caveat :
       scenario::caveats_for(scenario, std::bind_front(&report::BegunFaults::has, begun)))
    run.caveats += report::indented(caveat, 2);
}

// When the proof of the run's cause was complete. One without lines is complete at the end.
raft::Duration time_of_proof(const FinishedRun& run) {
  const auto& all = run.result.checks;
  const auto cause = std::ranges::find(all, run.reason.check, &checks::CheckResult::name);
  if (cause == all.end() || cause->lines.empty()) return raft::Duration::max();
  raft::Duration last{};
  for (const auto& [line, at] : evidence::times_of(run.folder, cause->lines))
    last = std::max(last, at);
  return last;
}

void add_tracebacks(FinishedRun& run) {
  for (const report::QuotedTraceback& traceback : report::tracebacks(run.folder)) {
    run.stuck += report::indented(traceback.sentence, 2);
    if (traceback.at <= time_of_proof(run)) run.exceptions.push_back(traceback.identity);
  }
}

std::string failing_rpcs_text(const std::filesystem::path& folder) {
  report::FailingRpcs rpcs;
  evidence::RunReader(folder).read(rpcs);
  return rpcs.text();
}

// The last lines of a server that never got ready may not have its complaint.
std::string repeated_error_of_servers(const std::filesystem::path& folder) try {
  std::string text;
  if (folder.empty()) return text;
  for (const std::string& quote : report::server_errors(folder))
    text += ". " + quote;
  return text;
} catch (const std::exception&) {  // the harness error may have left no readable evidence
  return {};
}

}  // namespace

void explain_error(const scenario::Scenario& scenario, bool simulate, FinishedRun& run) {
  run.error += repeated_error_of_servers(run.folder);
  const std::string hint = simulate ? certificate_hint(scenario, run.folder) : "";
  if (!hint.empty()) run.error += ". " + hint;
}

void explain_verdict(const scenario::Scenario& scenario, bool simulate, FinishedRun& run) {
  run.reason = report::reason_for(run.result, run.folder);
  run.options = scenario::kind_of(scenario.cluster.settings).server().chosen;
  find_faults_before_failure(scenario, run);
  if (const std::string unchecked = scenario::unchecked_without_driver(scenario);
      !unchecked.empty() && run.exit_code == kPass)
    run.caveats += report::indented(unchecked, 2);
  if (run.exit_code == kFail) {
    const scenario::NodeKind& kind = scenario::kind_of(scenario.cluster.settings);
    if (kind.has_clerks()) run.stuck = report::service_failure_report(run.folder, run.result);
    if (kind.speaks.is_program())
      run.stuck += report::stuck_nodes_text(run.folder) + failing_rpcs_text(run.folder);
    if (kind.speaks.has_own_files && kind.program().has_disk)
      run.stuck += report::empty_state_text(run.folder);
    for (const checks::CheckResult& check : run.result.checks) {
      const auto caveat = kind.caveats.find(check.name);
      if (check.verdict != checks::Verdict::fail || caveat == kind.caveats.end()) continue;
      run.stuck += report::indented(
          fmt::format("Note on {} and {}: {}", kind.name, check.name, caveat->second), 2);
    }
  }
  if ((run.exit_code == kFail || run.exit_code == kUnknown) && !run.folder.empty()) {
    run.stuck += saved_stacks_text({run.folder});
    add_tracebacks(run);
    for (const std::string& quote : report::server_errors(run.folder))
      run.stuck += report::indented(quote, 2);
    if (const std::string hint = simulate ? certificate_hint(scenario, run.folder) : "";
        !hint.empty())
      run.stuck += report::indented(hint, 2);
  }
}

}  // namespace engine
