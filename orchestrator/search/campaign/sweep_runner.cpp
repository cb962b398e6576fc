// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/sweep_runner.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/suite/sweep_points.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/json.h"

namespace search {
namespace {

constexpr std::string_view kNotReached = "not reached";
constexpr std::size_t kPointColumn = 34;
constexpr std::string_view kSweepRow = "{:<34} {:<8} {:<5} {:>6} {:>6} {:>4} {:>7}\n";

bool has_halted(const std::filesystem::path& folder) {
  evidence::EventReader<evidence::FaultEvent> faults(folder, evidence::Where::kFaults);
  while (const evidence::FaultEvent* event = faults.next()) {
    const auto* started = std::get_if<evidence::FaultStarted>(&event->detail);
    if (started != nullptr && started->id == engine::kSweepFault) return true;
  }
  return false;
}

// A long name of a file gets a line of its own.
std::string first_column(const std::string& point) {
  std::string text = report::printable(point);
  if (text.size() <= kPointColumn) return text;
  return text + '\n' + std::string(kPointColumn, ' ');
}

class Sweep {
 public:
  Sweep(const SearchOptions& options, scenario::Scenario scenario, report::ConsoleLog& console)
      : options_(options), scenario_(std::move(scenario)), console_(console) {
    scenario_.log_disk = true;
  }

  int run_all() {
    if (const int code = find_points(); code != engine::kPass) return code;
    console_.prose(
        fmt::format("sweep of '{}': {}, {}\n", report::printable(scenario_.name),
                    evidence::count(points_.size(), "point"),
                    options_.simulate ? "simulated" : "one of each class, on processes"));
    TrialSeries series{.jobs = jobs_for_search(options_.jobs, options_.simulate)};
    series.request = [this](std::uint64_t place) -> std::optional<TrialRequest> {
      if (place == points_.size()) return std::nullopt;
      return request(engine::with_power_loss(scenario_, points_[place]));
    };
    series.report = [this](std::uint64_t place, const Trial& trial) {
      return on_finished(points_[place], trial);
    };
    series.report_early = series.report;
    if (const int signal = run_trials(series)) exit_code_ = engine::kSignalled + signal;
    status_.erase();
    print_table();
    if (failure_) print_failure(*failure_);
    if (totals_[TrialVerdict::pass] == 0) exit_code_ = engine::worse(exit_code_, engine::kUnknown);
    return exit_code_;
  }

 private:
  // Empty if the run passed without reaching its point.
  using PointVerdict = std::optional<TrialVerdict>;
  using Counts = std::map<PointVerdict, std::uint64_t>;

  TrialRequest request(scenario::Scenario scenario) const {
    TrialRequest one{std::move(scenario), run_options(options_, "")};
    one.options.keep = engine::Keep::always;  // this command reads the folder before it removes it
    one.options.is_latest = false;
    return one;
  }

  void discard(const Trial& trial, bool is_wanted) {
    const bool kept = options_.keep == engine::Keep::always ||
                      (is_wanted && options_.keep != engine::Keep::never);
    std::error_code ignored;
    if (!kept) std::filesystem::remove_all(trial.folder, ignored);
    if (kept) last_kept_ = trial.folder;
  }

  // Runs the scenario as it is. Returns its exit code.
  int find_points() {
    if (scenario::is_led_by_tests(scenario_)) {
      console_.warn("a sweep needs a scenario with steps");
      return engine::kUsage;
    }
    if (scenario::runs_while_starting(scenario_.steps.at(0))) {
      console_.warn("A sweep begins when the cluster has formed: remove the step while_starting.");
      return engine::kUsage;
    }
    Trial plain;
    TrialSeries series;
    series.request = [this](std::uint64_t place) {
      return place == 0 ? std::optional(request(scenario_)) : std::nullopt;
    };
    series.report = [&plain](std::uint64_t, Trial trial) {
      plain = std::move(trial);
      return true;
    };
    if (const int signal = run_trials(series)) return engine::kSignalled + signal;
    if (plain.verdict != TrialVerdict::pass) {
      console_.warn("Without any power loss, the scenario does not pass: " + plain.reason);
      if (!plain.check.empty()) console_.prose(failure_text(plain, options_));
      return exit_code_of(plain.verdict);
    }
    engine::SweepPoints points;
    evidence::RunReader(plain.folder).read(points);
    discard(plain, false);
    points_ = options_.simulate ? points.all() : points.sample();
    if (!points_.empty()) return engine::kPass;
    console_.warn(
        "The steps of the scenario change no file in a data directory: nothing to sweep.");
    return engine::kUnknown;
  }

  bool on_finished(const engine::SweepPoint& point, const Trial& trial) {
    const int code = exit_code_of(trial.verdict);
    const bool missed = code == engine::kPass && !has_halted(trial.folder);
    const PointVerdict verdict = missed ? std::nullopt : PointVerdict(trial.verdict);
    const bool is_first = ++classes_[point.type][verdict] == 1;
    ++totals_[verdict];
    ++finished_;
    discard(trial, code != engine::kPass && is_first);
    print_json(point, verdict, trial);
    if (engine::worse(exit_code_, code) != exit_code_) failure_ = trial;
    exit_code_ = engine::worse(exit_code_, code);
    if (status_.is_due()) {
      status_.show({fmt::format("{} of {} points, {} failed", finished_, points_.size(),
                                totals_[TrialVerdict::fail])});
    }
    return code != engine::kHarnessError;
  }

  void print_json(const engine::SweepPoint& point, PointVerdict verdict, const Trial& trial) {
    std::string line;
    proxy::JsonLine(line)
        .field("event", "point")
        .field("moment", point.type.after ? "after" : "before")
        .field("call", squall::json_value(point.type.call))
        .field("file", point.type.file)
        .field("nth", point.nth)
        .field("node", node::node_name(point.node))
        .field("role", point.type.role)
        .field("all_nodes", point.type.all_nodes)
        .field("verdict", verdict ? name_of(*verdict) : kNotReached)
        .field("rule", trial.broken.empty() ? "" : trial.broken.front().rule)
        .field("reason", trial.reason)
        .field("folder", last_kept_ == trial.folder ? trial.folder : "")
        .end_line();
    console_.json(line);
  }

  void print_table() {
    std::string table =
        '\n' + fmt::format(kSweepRow, "point", "by", "cuts", "points", "pass", "fail", "unknown");
    for (auto& [type, counts] : classes_) {
      std::uint64_t points = 0;
      for (const auto& [verdict, count] : counts)
        points += count;
      table += fmt::format(kSweepRow, first_column(moment_text(type)), type.role,
                           type.all_nodes ? "all" : "it", points, counts[TrialVerdict::pass],
                           counts[TrialVerdict::fail], counts[TrialVerdict::unknown]);
    }
    console_.prose(fmt::format(
        "{}\n{} of {} passed, {} failed, {} unknown, {} {}\n", table, totals_[TrialVerdict::pass],
        evidence::count(points_.size(), "point"), totals_[TrialVerdict::fail],
        totals_[TrialVerdict::unknown], totals_[std::nullopt], kNotReached));
  }

  void print_failure(const Trial& trial) {
    if (exit_code_of(trial.verdict) == engine::kHarnessError) return console_.warn(trial.reason);
    console_.prose('\n' + failure_text(trial, options_));
    if (options_.keep == engine::Keep::never) return;
    engine::update_latest(options_.out, trial.folder, console_);
    const std::filesystem::path file = evidence::RunFolder{trial.folder}.scenario();
    console_.prose(engine::run_again_text(engine::reproduces(scenario_, options_.simulate),
                                          run_command(options_, file, scenario_.seed),
                                          options_.commit));
  }

  const SearchOptions& options_;
  scenario::Scenario scenario_;
  report::ConsoleLog& console_;
  cluster::Interrupts interrupts_;  // between the two series of trials, too
  StatusLines status_{options_.json};
  std::vector<engine::SweepPoint> points_;
  std::map<engine::PointClass, Counts> classes_;
  Counts totals_;
  std::uint64_t finished_ = 0;
  std::optional<Trial> failure_;  // the first one with the worst verdict
  std::string last_kept_;
  int exit_code_ = engine::kPass;
};

}  // namespace

int run_sweep(const SweepOptions& options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  scenario::ReadResult read = scenario::read_scenario(options.file, options.overrides);
  if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
    for (const scenario::Error& error : *errors)
      console.warn(error.text());
    return engine::kUsage;
  }
  return Sweep(options, std::get<scenario::Scenario>(std::move(read)), console).run_all();
}

}  // namespace search
