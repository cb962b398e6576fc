// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/run_scenario.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "node/hosts/program/step_watchdog.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/cluster/process_cluster.h"
#include "orchestrator/cluster/simulated_cluster.h"
#include "orchestrator/engine/explanation.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/monitor/cpu.h"
#include "orchestrator/engine/monitor/full_disk.h"
#include "orchestrator/engine/monitor/resource_recorder.h"
#include "orchestrator/engine/monitor/watcher.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/report_pages.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/engine/suite/known_failures.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/packed_state.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/expected_size.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/kinds/unpromised.h"
#include "orchestrator/scenario/writer.h"
#include "proxy/wire/json.h"

namespace engine {
namespace {

namespace fs = std::filesystem;
using evidence::size_text;

std::unique_ptr<cluster::Cluster> make_cluster(const scenario::Scenario& scenario,
                                               const evidence::RunFolder& folder,
                                               evidence::MemoryLogs* memory,
                                               const ScenarioRunOptions& options) {
  if (options.simulate) {
    return std::make_unique<cluster::SimulatedCluster>(
        scenario, folder, options.encoded ? cluster::Messages::encoded : cluster::Messages::values,
        memory);
  }
  return std::make_unique<cluster::ProcessCluster>(
      scenario, folder, cluster::ProcessCluster::beside_this_program(),
      options.player != nullptr || scenario::is_led_by_tests(scenario));
}

run::Origin origin_of(const ResolvedScenario& resolved, const ScenarioRunOptions& options) {
  return {options.simulate ? "simulated" : "processes", options.run_again, options.commit,
          resolved.system, options.settings};
}

std::chrono::microseconds wall_now() {
  return std::chrono::duration_cast<std::chrono::microseconds>(
      std::chrono::system_clock::now().time_since_epoch());
}

fs::path nearest_existing(const fs::path& path) {
  std::error_code unreadable;
  fs::path existing = fs::absolute(path, unreadable);
  while (!fs::exists(existing, unreadable) && existing.has_relative_path())
    existing = existing.parent_path();
  return existing;
}

// A wrong --out shall show at once, not when the first failure needs its folder.
bool can_hold_runs(const fs::path& out) {
  return ::access((nearest_existing(out) / ".").c_str(), W_OK) == 0;
}

// Throws HarnessError if the disk has no room for the run. Returns a sentence about the expected
// size if the run is long, else nothing.
std::string check_room(const scenario::Scenario& scenario, const fs::path& out) {
  constexpr std::uint64_t kLong = 250'000'000;  // bytes
  const std::uint64_t needed = run::expected_size(scenario);
  const fs::path existing = nearest_existing(out);
  std::error_code error;
  const fs::space_info space = fs::space(existing, error);
  if (error) return {};  // creating the run's folder reports it
  if (space.available < needed) {
    throw evidence::HarnessError(fmt::format("the run needs about {} in {}, which has {} left",
                                             size_text(needed), existing.string(),
                                             size_text(space.available)));
  }
  if (needed < kLong) return {};
  return fmt::format("The evidence will need about {}; {} are free.\n", size_text(needed),
                     size_text(space.available));
}

// Plays the scenario and stops the cluster. Returns the signal that interrupted the run, or 0.
// A run without a folder has its logs in memory.
int play(const ResolvedScenario& resolved, const ScenarioRunOptions& options,
         report::ConsoleLog& console, FinishedRun& run) {
  const scenario::Scenario& scaled = resolved.scaled;
  const evidence::RunFolder folder{run.folder};
  const auto memory =
      run.folder.empty() ? std::make_unique<evidence::MemoryLogs>(scaled.cluster.nodes) : nullptr;
  if (!memory) evidence::write_file(folder.scenario(), scenario::write_scenario(resolved.written));
  if (resolved.provenance)
    evidence::write_file(folder.provenance(), evidence::encode_provenance(*resolved.provenance));
  std::optional<CpuPin> taking_turns;
  if (options.simulate && !resolved.is_reproducible) taking_turns.emplace();
  const auto cluster = make_cluster(scaled, folder, memory.get(), options);
  Watcher watcher(run.folder, memory.get(), options, console);
  StackSaver stacks(*cluster, scaled, folder, options.simulate);
  if (!memory && options.keep != Keep::never) watcher.save_stacks_with(stacks);
  // Under the scheduler, this process takes a steady share of the processor time.
  const bool has_lockstep = taking_turns && !resolved.has_scheduled_kind;
  if (options.simulate) watcher.limit_cpu_time(scaled.time_limit, has_lockstep);
  if (options.simulate && resolved.has_scheduled_kind) watcher.limit_real_time(scaled.time_limit);
  run::Runner runner(scaled, *cluster, run.folder, origin_of(resolved, options), watcher,
                     memory.get());
  ResourceRecorder resources(*cluster, scaled, folder);
  runner.measure_with(resources);
  if (options.player) {
    runner.hand_over_to(*options.player, run.folder);
  }
  watcher.report_to(options.progress, runner.view());
  if (options.finishes_on_sigint) runner.finish_on_sigint();
  const int signal = runner.run(options.fork);
  run.has_finished_early = runner.has_finished_early();
  run.tally = runner.tally();
  run.unmet_line = watcher.unmet_line();
  run.is_beyond_kind = watcher.is_beyond_kind();
  run.has_begun_steps = watcher.has_begun_steps();
  run.was_too_slow = watcher.was_too_slow();
  run.result = watcher.result();
  run.result.growth = checks::growth_in(runner.resources());
  return signal;
}

// Either keeps the folder and points OUT/latest at it, or deletes it. The run has its verdict, so
// a failure here is only a warning.
void keep_or_delete(FinishedRun& run, const ScenarioRunOptions& options,
                    report::ConsoleLog& console) {
  if (run.folder.empty()) return;
  const bool kept =
      options.keep == Keep::always || (options.keep == Keep::failed && run.exit_code != kPass);
  if (!kept) {
    std::error_code ignored;
    fs::remove_all(run.folder, ignored);
    ::rmdir(run.folder.parent_path().c_str());  // only succeeds if it is empty, and no link
    run.folder.clear();
    return;
  }
  if (options.is_latest) update_latest(options.out, run.folder, console);
}

// A signal stops the packing, and the remaining files stay as they are.
void pack_kept_folder(FinishedRun& run, cluster::Interrupts& interrupts) {
  if (run.folder.empty()) return;
  evidence::pack_state({run.folder}, [&] {
    if (const auto signal = interrupts.read()) run.exit_code = kSignalled + *signal;
    return run.exit_code >= kSignalled;
  });
}

// The run has its verdict, so a failure here is only a warning.
void draw(FinishedRun& run, report::ConsoleLog& console) try {
  run.page = write_failure_report(run.folder);
} catch (const std::exception& error) {
  console.warn(fmt::format("warning: the report was not written: {}", error.what()));
}

// A result.json that holds an error instead of checks.
std::string error_json(const std::string& error, const ResolvedScenario& resolved,
                       const ScenarioRunOptions& options) {
  const run::Origin origin = origin_of(resolved, options);
  std::string line;
  proxy::JsonLine(line)
      .field("verdict", checks::name_of(checks::Verdict::unknown))
      .field("error", error)
      .field("scenario", resolved.written.name)
      .field("seed", resolved.written.seed)
      .field("cluster", origin.cluster)
      .field("run_again", origin.run_again)
      .field("commit", origin.commit)
      .end_line();
  return line;
}

// OUT/latest stays where it is: `squall logs` shows the last run that has a verdict.
void write_harness_error(const FinishedRun& run, const ResolvedScenario& resolved,
                         const ScenarioRunOptions& options) {
  if (run.folder.empty()) return;
  try {
    evidence::write_file(evidence::RunFolder{run.folder}.result(),
                         error_json(run.error, resolved, options));
  } catch (const evidence::HarnessError&) {
    // The caller reports the first error. This one is a consequence, for example of a full disk.
  }
}

// A full disk can stop a server, but does not make a correct one lose or invent a write.
bool breaks_safety(const checks::Result& result) {
  return std::ranges::any_of(rules_broken_in(result, {}), [](const checks::BrokenRule& broken) {
    const checks::Rule* rule = checks::find_rule(broken.rule);
    return rule->rule_class == checks::Rule::safety && rule != &checks::kUnmet &&
           !rule->permits(checks::by::kDiskFault | checks::by::kListedFault);
  });
}

// Runs the scenario and writes result.json. A signal may end the process anywhere in here.
void run_and_judge(const ResolvedScenario& resolved, const ScenarioRunOptions& options,
                   report::ConsoleLog& console, FinishedRun& run) {
  const proxy::Descriptor live = mark_as_live(run.folder);
  const cluster::WrittenAtOnce interrupted(
      evidence::RunFolder{run.folder}.result(),
      error_json("squall was interrupted before it had checked the run", resolved, options));
  const int signal = play(resolved, options, console, run);
  const bool has_real_files = !options.simulate || resolved.has_scheduled_kind;
  if (signal == 0 && has_real_files && run.result.verdict != checks::Verdict::pass &&
      !breaks_safety(run.result)) {
    const auto& effects = run.result.operations.effects;
    throw_if_disk_was_full({run.folder}, resolved.written.cluster.nodes,
                           effects.contains(std::string(node::FullDisk::kName)) ||
                               effects.contains(std::string(node::FailingDisk::kName)));
  }
  report::write_result(run.folder, run.result);
  run.exit_code = signal != 0 ? kSignalled + signal : exit_code_of(run.result.verdict);
}

// The verdict is on disk by now, so nothing here can lose it.
void explain_verdict(const scenario::Scenario& scenario, FinishedRun& run,
                     report::ConsoleLog& console) try {
  run.reason = report::reason_for(run.result, run.folder);
  run.options = scenario::kind_of(scenario.cluster.settings).server().chosen;
  run.faults = faults_before_failure(run);
  if (run.exit_code >= kSignalled) return;
  std::ranges::move(clues_for(run.result, run.folder, &scenario), std::back_inserter(run.clues));
  run.result.why = from_source(run.clues, checks::Clue::Source::wire);
  if (!run.result.why.empty()) report::write_result(run.folder, run.result);
} catch (const std::exception& error) {
  console.warn(fmt::format("warning: the failure was not explained: {}", error.what()));
}

enum class Logs : std::uint8_t { in_files, in_memory };

FinishedRun run_once(const ResolvedScenario& resolved, const ScenarioRunOptions& options, Logs logs,
                     report::ConsoleLog& console) {
  const scenario::Scenario& scenario = resolved.written;
  FinishedRun run;
  try {
    if (!resolved.why_not_here.empty()) throw evidence::HarnessError(resolved.why_not_here);
    std::string size;
    if (logs == Logs::in_files) {
      size = check_room(scenario, options.out);
      run.folder = evidence::make_run_folder(options.out, scenario.name, scenario.seed, wall_now());
      // It is still empty. Its files will quote the kind, the scenario and the nodes' variables.
      if (needs_private_copies(options.out)) fs::permissions(run.folder, fs::perms::owner_all);
    }
    console.begin(resolved.scaled, setting_text(resolved.system, options.simulate));
    if (!size.empty()) console.prose(size);
    if (const auto ignored = scenario::ignored_settings(scenario); !ignored.empty()) {
      console.prose(fmt::format("The kind ignores {}.\n", fmt::join(ignored, ", ")));
    }
    if (scenario::keeps_some_puts(scenario))
      console.prose("Reads may be stale, so every second put goes to a key that keeps it.\n");
    if (logs == Logs::in_files) {
      run_and_judge(resolved, options, console, run);
    } else {
      const int signal = play(resolved, options, console, run);
      run.exit_code = signal != 0 ? kSignalled + signal : exit_code_of(run.result.verdict);
    }
  } catch (const std::exception& error) {
    run.exit_code = kHarnessError;
    run.error = error.what();
    run.has_endless_step = dynamic_cast<const node::EndlessStep*>(&error) != nullptr;
    write_harness_error(run, resolved, options);
  }
  return run;
}

// The account of a run quotes its files. A failure stands even if the second run differs.
FinishedRun repeated_with_files(FinishedRun first, const ResolvedScenario& resolved,
                                ScenarioRunOptions options) {
  options.observer = nullptr;  // it has seen the first run
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  FinishedRun second = run_once(resolved, options, Logs::in_files, silent);
  if (first.exit_code != kFail || second.exit_code == kFail) return second;
  std::error_code ignored;
  fs::remove_all(second.folder, ignored);
  if (second.exit_code >= kSignalled) first.exit_code = second.exit_code;
  const std::string end =
      second.error.empty() ? "ended otherwise." : "met an error: " + second.error;
  first.clues.push_back(
      {.id = {},
       .node = {},
       .text = report::indented(
           "This failure has no folder: the run that should write its files " + end, 2),
       .source = checks::Clue::Source::harness});
  return first;
}

}  // namespace

std::string full_cause(const FinishedRun& run) {
  const auto check =
      std::ranges::find(run.result.checks, run.reason.check, &checks::CheckResult::name);
  return check == run.result.checks.end() ? run.error : check->message;
}

bool begins_in_memory(const scenario::Scenario& scenario, const ScenarioRunOptions& options) {
  // Programs need a folder, and a library may keep state from one run to the next.
  return options.simulate && options.keep != Keep::always && !options.needs_files &&
         options.player == nullptr &&
         scenario::kinds_of(scenario) == std::vector{&scenario::default_kind()};
}

std::string caveats_text(const scenario::Scenario& scenario) {
  std::string text;
  for (const std::string& caveat : scenario::caveats_for(scenario))
    text += report::indented(caveat, 2);
  return text;
}

void update_latest(const fs::path& out, const fs::path& folder, report::ConsoleLog& console) {
  std::error_code none;
  if (const auto old = fs::symlink_status(out / "latest", none);
      fs::exists(old) && !fs::is_symlink(old)) {
    return console.warn("warning: the link 'latest' was not updated: something else has its name");
  }
  try {
    evidence::point_latest_at(out, folder);
  } catch (const evidence::HarnessError& error) {
    console.warn(fmt::format("warning: the link 'latest' was not updated: {}", error.what()));
  }
}

FinishedRun run_scenario(const scenario::Scenario& scenario, const ScenarioRunOptions& options,
                         report::ConsoleLog& console) {
  cluster::Interrupts interrupts;
  const ResolvedScenario resolved = resolve_kinds(scenario, options.simulate, *options.surveys);
  const Logs logs = begins_in_memory(scenario, options) && can_hold_runs(options.out)
                        ? Logs::in_memory
                        : Logs::in_files;
  const auto began = std::chrono::steady_clock::now();
  FinishedRun run = run_once(resolved, options, logs, console);
  const bool has_problem = run.exit_code != kPass && run.exit_code < kSignalled;
  if (logs == Logs::in_memory && has_problem && options.needs_account) {
    constexpr std::chrono::seconds kNoticed{2};
    if (std::chrono::steady_clock::now() - began > kNoticed)
      console.warn("The run did not pass. squall repeats it, to write its files.");
    run = repeated_with_files(std::move(run), resolved, options);
  }
  if (!run.error.empty()) {
    explain_error(resolved.written, options.simulate, run);
    pack_kept_folder(run, interrupts);
    return run;
  }
  explain_verdict(resolved.written, run, console);  // before the folder is deleted
  const bool needs_a_look = run.exit_code == kFail || run.result.is_not_reached;
  if (needs_a_look && options.keep != Keep::never && !run.folder.empty()) draw(run, console);
  // The signal may have come after the cluster had stopped.
  if (const auto signal = interrupts.read()) run.exit_code = kSignalled + *signal;
  console.result(run.result, run.folder);
  console.prose(text_of(run.clues));
  keep_or_delete(run, options, console);
  pack_kept_folder(run, interrupts);
  return run;
}

}  // namespace engine
