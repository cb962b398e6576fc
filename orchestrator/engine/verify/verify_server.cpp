// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/wire/rpc/survey.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/explanation.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/verify/busy_threads.h"
#include "orchestrator/engine/verify/recorder.h"
#include "orchestrator/engine/verify/verify.h"
#include "orchestrator/engine/verify/verify_advice.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/survey/baseline_run.h"
#include "orchestrator/survey/surveyed_kind.h"

namespace engine {
namespace {

constexpr std::size_t kIndent = 9;  // of the text below a step

void print_detail(Page& page, std::string_view text) {
  page.print(report::indented(text, kIndent));
}

void explain_failure(std::string_view advice, const FinishedRun& run, const Recorder& recorder,
                     Page& page) {
  print_detail(page, full_cause(run));
  if (run.folder.empty()) return;
  const bool is_on_wire = checks::is_about(run.reason.check, kSubjectsOfWire);
  const std::string why = report::clue_rows(run.result);
  page.print((is_on_wire || !why.empty() ? why : recorder.quotes(kIndent)) + text_of(run.clues));
  if (const auto& replies = run.result.operations.indeterminate; !replies.empty())
    print_detail(page, replies.front().text());
  if (!advice.empty()) print_detail(page, advice);
  page.print(fmt::format("the logs of servers and drivers: {} logs {}\n", program(),
                         shell_quoted_path(run.folder)));
}

// Any other run keeps its verdict if its traffic is not decoded.
void demand_decoding(FinishedRun& run) {
  const checks::WireCoverage& wire = run.result.operations.wire;
  const bool has_other_cause =
      run.exit_code != kPass && (run.exit_code != kUnknown || wire.undecoded == 0);
  if (has_other_cause || (wire.messages > 0 && wire.undecoded == 0)) return;
  run.exit_code = kUnknown;
  run.reason.check.clear();
  run.error = wire.text();
}

void list_unjudged(const FinishedRun& run, Page& page) {
  print_detail(page, run.result.operations.wire.text());
  std::vector<std::string> names;
  for (const checks::CheckResult& check : run.result.checks)
    if (check.verdict == checks::Verdict::not_applicable) names.push_back(check.name);
  if (!names.empty())
    print_detail(page, fmt::format("Nothing to check for {}.", fmt::join(names, ", ")));
}

// `failed` has the numbers of the failed steps, each with what it should have shown.
std::string why_step_skipped(const VerifyStep& verify_step, const scenario::NodeKind& kind,
                             bool simulate, const std::map<unsigned, unsigned>& failed) {
  for (const auto& [number, ability] : failed) {
    if ((verify_step.needs & ability) != 0) return fmt::format("It depends on step {}.", number);
  }
  return verify_step.needs_supervisor ? why_no_disk_faults(kind, simulate) : "";
}

void print_survey(const WireSurvey& survey, std::string_view heading, Page& page) {
  for (const std::string& question : survey.first_questions())
    print_detail(page, question);
  // An answer may settle these too.
  for (const std::string& note :
       survey.questions.empty() ? survey.notes : std::vector<std::string>{})
    print_detail(page, note);
  const bool is_read =
      survey.wire.protocol != node::WireSpec::Protocol::none || !survey.wire.rpc.mapping.empty();
  if (!is_read) return;
  print_detail(page, heading);
  page.print('\n' + report::printable_lines(node::rpc::yaml_of(survey.wire)) + '\n');
}

// Runs the steps of one kind, and prints each.
class Verification {
 public:
  Verification(scenario::NodeKind kind, unsigned nodes, bool simulate, std::string out,
               std::shared_ptr<KindSurveys> surveys, Page& page)
      : kind_(std::move(kind)),
        nodes_(nodes),
        simulates_(simulate),
        out_(std::move(out)),
        surveys_(std::move(surveys)),
        page_(page) {}

  VerifiedServer run() {
    if (kind_.server().spec.wire.uses_rpc() || kind_.server().spec.has_client) survey();
    for (const VerifyStep& verify_step : verify_steps(kind_)) {
      if (verified_.exit_code > kSignalled || verified_.exit_code == kUsage) break;
      if (applies(verify_step, kind_)) try_step(verify_step);
    }
    const bool lacks_wire = verified_.serves && !kind_.has_wire() && nodes_ > 1;
    if (lacks_wire && verified_.exit_code < kSignalled) propose();
    if (verified_.exit_code > kSignalled) return {verified_.exit_code};
    if (failed_.empty() && !kind_.takes_requests()) {
      page_.print(report::indented(
          "Without a client or a driver, this does not show that the nodes form a cluster or keep "
          "their data. A soak with --test does.",
          2));
    }
    page_.flush();
    if (failed_.empty() || std::filesystem::is_empty(out_)) std::filesystem::remove_all(out_);
    return verified_;
  }

 private:
  void announce(std::string_view outcome, std::string_view title) {
    page_.print(fmt::format("  {:6} step {}: {}\n", outcome, ++number_, title));
  }

  void fail(int exit_code, unsigned ability) {
    if (failed_.empty() || (verified_.exit_code == kUnknown && exit_code == kFail))
      verified_.exit_code = exit_code;
    failed_[number_] = ability;
  }

  // A signal during a quiet run must leave no empty folder.
  template <class Work>
  std::invoke_result_t<Work> quietly(const Work& work) {
    const cluster::Interrupts interrupts;
    auto result = work();
    std::error_code is_not_empty;
    if (cluster::Interrupts::has_come()) std::filesystem::remove(out_, is_not_empty);
    if (const int exit_code = surveys_->interrupted_with()) verified_.exit_code = exit_code;
    return result;
  }

  // The other steps would stop at the same question.
  void survey() {
    page_.flush();
    scenario::Scenario plain = scenario_for(verify_steps(kind_).front(), kind_);
    plain.cluster.nodes = nodes_;
    const auto surveyed = quietly([&] { return surveys_->complete(plain, simulates_); });
    if (verified_.exit_code > kSignalled) return;
    const WireSurvey* found = kind_.server().spec.wire.uses_rpc() ? surveys_->find(kind_) : nullptr;
    const bool is_mapped = found != nullptr && !found->wire.rpc.mapping.empty();
    if (surveyed && !is_mapped) return;  // the next step says why the nodes did not talk
    announce(surveyed ? "ok" : "FAILED", found != nullptr
                                             ? "the peers' calls are mapped to Raft's messages"
                                             : "the client's requests can be made");
    if (found == nullptr) print_detail(page_, surveyed.error());
    if (found != nullptr)
      print_survey(*found,
                   surveyed ? "A quiet run agrees with this mapping. To pin or change it, paste it "
                              "into the kind file:"
                            : "The guess so far:",
                   page_);
    if (!surveyed) fail(kUsage, 0);
  }

  void propose() {
    page_.flush();
    const WireSurvey proposal = quietly([&] { return propose_wire(kind_, nodes_, simulates_); });
    if (proposal.interrupted_with != 0) verified_.exit_code = proposal.interrupted_with;
    if (!proposal.wire.port.is_set() && proposal.questions.empty()) return;
    page_.print(report::indented(
        fmt::format("The kind has no `wire`, so no rule of Raft is checked on its messages.{}",
                    proposal.wire.port.is_set()
                        ? fmt::format(" The nodes talk on port {}.", proposal.wire.port.text())
                        : ""),
        2));
    print_survey(proposal, "Paste this into the kind file:", page_);
  }

  void try_step(const VerifyStep& verify_step) {
    page_.flush();
    if (const std::string why = why_step_skipped(verify_step, kind_, simulates_, failed_);
        !why.empty()) {
      announce("skip", verify_step.title);
      print_detail(page_, why);
      return;
    }
    Recorder recorder(out_);
    scenario::Scenario scenario = scenario_for(verify_step, kind_);
    scenario.cluster.nodes = nodes_;
    const std::optional<std::string> ambiguous = ambiguous_missing_of(kind_, surveys_->find(kind_));
    if (ambiguous) expect_no_missing_keys(scenario);
    report::ConsoleLog silent({.prose = false});
    std::optional<BusyThreads> threads;
    std::string busy_thread;
    const auto watch_threads = [&](int step) {
      if (!simulates_ && verify_step.steps == kIdleSteps && step == 1) threads.emplace();
      if (threads && step == 2) busy_thread = threads->describe();
    };
    FinishedRun run = run_scenario(scenario,
                                   {.simulate = simulates_,
                                    .out = out_,
                                    .keep = Keep::failed,
                                    .run_again = "",
                                    .observer = &recorder,
                                    .on_step = watch_threads,
                                    .is_brief = !scenario.workload,
                                    .surveys = surveys_},
                                   silent);
    if (run.exit_code > kSignalled) {
      verified_.exit_code = run.exit_code;
      return;
    }
    if (verify_step.word == "wire") demand_decoding(run);
    const bool is_ok =
        run.exit_code == kPass || (run.exit_code == kUnknown && recorder.hides_writes());
    const bool lacks_proof = ambiguous && (verify_step.word == "delete" || verify_step.wipes_all);
    const char* without_failure = lacks_proof ? "skip" : "ok";
    announce(is_ok ? without_failure : "FAILED", verify_step.title);
    if (is_ok && lacks_proof)
      print_detail(page_,
                   "No read returned the value, but a missing key looks like a failed read.");
    if (const std::string advice = recorder.advice_on_shared_files(kind_);
        !advice.empty() && !std::exchange(has_named_shared_files_, true))
      print_detail(page_, advice);
    if (!busy_thread.empty()) print_detail(page_, busy_thread);
    if (is_ok && (verify_step.shows & (can_read(kind_) ? kServes : kForms)) != 0)
      verified_.serves = true;
    if (const auto write = confirmed_write_of(surveys_->find(kind_));
        write && is_ok && verify_step.shows == kServes)
      print_detail(page_, "The reply to such a write is " + *write + '.');
    if (ambiguous && verify_step.shows == kServes)
      print_detail(page_,
                   fmt::format("The reply {} may mean a missing key, or a read that "
                               "has failed. So it is indeterminate, and only reads that return "
                               "a value are checked.",
                               *ambiguous));
    if (is_ok && verify_step.word == "wire") list_unjudged(run, page_);
    if (is_ok) return;
    fail(run.exit_code, verify_step.shows);
    const bool may_be_setup = fault_of_server(kind_, run).empty() || !recorder.has_begun_steps();
    const ConnectivityDiagnosis found = may_be_setup ? connectivity() : ConnectivityDiagnosis{};
    const std::string usual = found.lines.empty() ? advice_for(verify_step, scenario, run, recorder,
                                                               surveys_->find(kind_))
                                                  : "";
    explain_failure(usual + (usual.empty() || found.text.empty() ? "" : " ") + found.text, run,
                    recorder, page_);
  }

  // A port to which only requests are forwarded may be missed in any step.
  ConnectivityDiagnosis connectivity() {
    if (std::exchange(has_watched_dials_, true)) return {};
    page_.flush();
    int exit_code = kPass;
    ConnectivityDiagnosis found = diagnose_connectivity(kind_, nodes_, exit_code);
    if (exit_code > kSignalled) verified_.exit_code = exit_code;
    return found;
  }

  const scenario::NodeKind kind_;
  const unsigned nodes_;
  const bool simulates_;
  const std::string out_;
  const std::shared_ptr<KindSurveys> surveys_;
  Page& page_;
  VerifiedServer verified_;
  std::map<unsigned, unsigned> failed_;
  unsigned number_ = 0;
  bool has_named_shared_files_ = false;
  bool has_watched_dials_ = false;
};

}  // namespace

VerifiedServer verify_server(const scenario::NodeKind& kind, unsigned nodes, bool simulate,
                             const std::shared_ptr<KindSurveys>& surveys, Page& page) {
  const std::string out = make_temporary_folder("verify");
  page.print(report::indented(kind.name + ':', 0));
  constexpr unsigned kSlowTimeScale = 5;
  if (!simulate && kind.time_scale > kSlowTimeScale && kind.server().spec.has_client)
    page.print(report::indented(
        "With these timers each step takes a while. --simulate skips the waits.", 2));
  return Verification(kind, nodes, simulate, out, surveys, page).run();
}

}  // namespace engine
