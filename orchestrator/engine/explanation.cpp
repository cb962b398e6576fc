// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/explanation.h"

#include <fmt/format.h>

#include "node/client/reply_shapes.h"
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
#include "orchestrator/report/why/why.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/workloads/workload.h"

namespace engine {
namespace {

using Source = checks::Clue::Source;

// Null after a pass.
const checks::CheckResult* cause_of(const checks::Result& result,
                                    const std::filesystem::path& folder) {
  const auto found = std::ranges::find(result.checks, report::reason_for(result, folder).check,
                                       &checks::CheckResult::name);
  return found == result.checks.end() ? nullptr : &*found;
}

std::optional<report::BegunFaults> faults_begun(const checks::Result& result,
                                                const std::filesystem::path& folder) {
  if (result.verdict != checks::Verdict::fail || folder.empty()) return {};
  const checks::CheckResult* cause = cause_of(result, folder);
  if (cause == nullptr) return {};
  const workloads::Descriptor* workload = workloads::named(cause->name);
  std::vector<evidence::Where> lines = cause->lines;
  if (workload != nullptr && workload->cites_final_reads && !lines.empty()) lines.resize(1);
  // A wrong message is wrong at once, whatever later line shows what it lacked.
  if (!lines.empty() && lines.front().file > evidence::Where::kNodes &&
      result.operations.wire.messages > 0)
    lines.resize(1);
  return report::faults_before(folder, lines);
}

// When the proof of the run's cause was complete. One without lines is complete at the end.
raft::Duration time_of_proof(const checks::Result& result, const std::filesystem::path& folder) {
  const checks::CheckResult* cause = cause_of(result, folder);
  if (cause == nullptr || cause->lines.empty()) return raft::Duration::max();
  raft::Duration last{};
  for (const auto& [line, at] : evidence::times_of(folder, cause->lines))
    last = std::max(last, at);
  return last;
}

std::string failing_rpcs_text(const std::filesystem::path& folder) {
  report::FailingRpcs rpcs;
  evidence::RunReader(folder).read(rpcs);
  return rpcs.text();
}

void add_lines(Clues& clues, Source source, std::string lines) {
  if (!lines.empty())
    clues.push_back({.id = {}, .node = {}, .text = std::move(lines), .source = source});
}

void add_sentence(Clues& clues, Source source, const std::string& sentence) {
  if (!sentence.empty()) add_lines(clues, source, report::indented(sentence, 2));
}

// Empty unless the failure rests on a read without a value, and on what the survey took for that.
std::string reply_for_missing_key(const checks::Result& result, const std::filesystem::path& folder,
                                  const node::client::Config& client) {
  const node::client::ReplyShapes shapes(client.samples);
  const auto* missing = shapes.first("read", node::client::Meaning::missing);
  const checks::CheckResult* cause = cause_of(result, folder);
  if (missing == nullptr || cause == nullptr ||
      node::rpc::parse_json(client.keys).find("read.missing") != nullptr)
    return {};
  bool cites_empty_read = false;
  for (const evidence::Where line : cause->lines) {
    if (line.file != evidence::Where::kHistory) continue;
    const auto look = [&](const evidence::Operation& read) {
      cites_empty_read |= read.op == node::OpKind::get && read.value.empty() &&
                          read.phase == evidence::Operation::Phase::ok;
      return false;
    };
    evidence::each_event<evidence::Operation>(folder, line.file, look, line.line);
  }
  if (!cites_empty_read) return {};
  return fmt::format(
      "squall takes the reply {} for a missing key, since it got that for a key that nobody "
      "wrote. If it can also mean that a read has failed, state `missing` under `read`.",
      missing->condition);
}

void add_clues_of_kind(const checks::Result& result, const std::filesystem::path& folder,
                       const scenario::NodeKind& kind, Clues& clues) {
  if (kind.server().spec.has_client)
    add_sentence(clues, Source::kind, reply_for_missing_key(result, folder, kind.server().client));
  if (kind.has_clerks())
    add_lines(clues, Source::clerks, report::service_failure_report(folder, result));
  if (kind.speaks.is_program()) {
    add_lines(clues, Source::program, report::stuck_nodes_text(folder));
    add_lines(clues, Source::program, failing_rpcs_text(folder));
  }
  if (kind.speaks.has_own_files && kind.program().has_disk)
    add_lines(clues, Source::program, report::empty_state_text(folder));
  for (const checks::CheckResult& check : result.checks) {
    const auto note = kind.caveats.find(check.name);
    if (check.verdict == checks::Verdict::fail && note != kind.caveats.end())
      add_sentence(clues, Source::kind,
                   fmt::format("Note on {} and {}: {}", kind.name, check.name, note->second));
  }
}

void add_clues_of_output(const checks::Result& result, const std::filesystem::path& folder,
                         Clues& clues) {
  add_lines(clues, Source::stacks, saved_stacks_text({folder}));
  for (const report::QuotedTraceback& traceback : report::tracebacks(folder)) {
    add_sentence(clues, Source::traceback, traceback.sentence);
    clues.back().at = traceback.at;
    if (traceback.at <= time_of_proof(result, folder)) clues.back().identity = traceback.identity;
  }
  for (const std::string& quote : report::server_errors(folder))
    add_sentence(clues, Source::output, quote);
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

Clues clues_for(const checks::Result& result, const std::filesystem::path& folder,
                const scenario::Scenario* scenario) {
  Clues clues = report::why::clues_from_wire(result, folder);
  const bool has_failed = result.verdict == checks::Verdict::fail && !folder.empty();
  const bool has_problem = result.verdict != checks::Verdict::pass && !folder.empty();
  if (has_failed && scenario != nullptr)
    add_clues_of_kind(result, folder, scenario::kind_of(scenario->cluster.settings), clues);
  if (has_problem) add_clues_of_output(result, folder, clues);
  if (scenario == nullptr) return clues;
  if (has_problem && result.cluster == "simulated")
    add_sentence(clues, Source::harness, certificate_hint(*scenario, folder));
  if (const auto begun = faults_begun(result, folder)) {
    for (const std::string& caveat :
         scenario::caveats_for(*scenario, std::bind_front(&report::BegunFaults::has, *begun)))
      add_sentence(clues, Source::caveat, caveat);
  }
  if (result.verdict == checks::Verdict::pass)
    add_sentence(clues, Source::caveat, scenario::unchecked_without_driver(*scenario));
  return clues;
}

Clues from_source(Clues clues, Source source) {
  std::erase_if(clues, [source](const checks::Clue& clue) { return clue.source != source; });
  return clues;
}

std::string text_of(const Clues& clues) {
  std::string text;
  for (const checks::Clue& clue : clues)
    if (clue.source != Source::wire) text += clue.text;
  return text;
}

std::optional<std::vector<std::string>> faults_before_failure(const FinishedRun& run) {
  const auto begun = faults_begun(run.result, run.folder);
  if (!begun) return {};
  return std::vector<std::string>(begun->names.begin(), begun->names.end());
}

}  // namespace engine
