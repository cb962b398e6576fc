// SPDX-License-Identifier: Apache-2.0
// The runs of `squall run`: all files in rounds, each round with the next seed.
#include <algorithm>
#include <fstream>
#include <functional>
#include <iterator>
#include <limits>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/handlers.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/engine/explanation.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/suite/commands_again.h"
#include "orchestrator/engine/suite/context_runs.h"
#include "orchestrator/engine/suite/order.h"
#include "orchestrator/engine/suite/past_runs.h"
#include "orchestrator/engine/suite/service_meter.h"
#include "orchestrator/engine/suite/suite.h"
#include "orchestrator/engine/suite/summary.h"
#include "orchestrator/policy/ledger.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/why/why.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"
#include "orchestrator/scenario/kinds/unpromised.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/json.h"

namespace engine {
namespace {

namespace fs = std::filesystem;
using Colour = report::ConsoleLog::Colour;

Colour colour_for(int exit_code) {
  return exit_code == kPass ? Colour::good : Colour::bad;
}

// The folder as a user would type it: relative to the current one, if it is inside it.
std::string folder_text(const fs::path& folder) {
  std::error_code ignored;
  const fs::path relative = fs::relative(folder, ignored);
  return relative.empty() || *relative.begin() == ".." ? folder.string() : relative.string();
}

// The last line of a failure names its rule.
void print_end(const FinishedRun& run, const scenario::Scenario& scenario, const RunRecord& record,
               const KnownFailures& known, const RunOptions& options, report::ConsoleLog& console) {
  console.prose(fmt::format(
      "\n{}  {}{}\n", console.coloured(colour_for(run.exit_code), word_for(run.exit_code)),
      report::printable(record.title()),
      run.folder.empty() ? "" : "  " + report::printable(folder_text(run.folder))));
  if (run.exit_code != kPass) {
    if (!run.folder.empty() && run.error.empty()) {
      const std::string folder = shell_quoted_path(folder_text(run.folder));
      console.prose(fmt::format("all checks: {} check {}\n", program(), folder));
      if (!run.page.empty()) console.prose(fmt::format("picture: {}/report.html\n", folder));
      if (const std::string& where =
              record.proof.where.empty() ? run.reason.where : record.proof.where;
          !where.empty())
        console.prose(fmt::format("timeline: {} logs {} --around {}\n", program(), folder, where));
      if (options.simulate)
        console.prose(fmt::format("look inside: {} debug {}\n", program(), folder));
    }
    console.prose(
        run_again_text(reproduces(scenario, options.simulate), record.run_again, options.commit));
    console.prose(record.figures.is_known
                      ? "This failure is known, so it does not change the exit code.\n"
                      : known.unlisted_text(record.broken));
    if (!record.broken.empty())
      console.prose(fmt::format("rule: {}\n", record.broken.front().rule));
  }
  if (!run.error.empty()) console.warn(run.error);
  std::string line;
  proxy::JsonLine json(line);
  json.field("event", "result")
      .field("scenario", scenario.name)
      .field("seed", scenario.seed)
      .field("cluster", options.simulate ? "simulated" : "processes")
      .field("exit_code", record.figures.is_not_reached ? run.exit_code : record.exit_code())
      .field("folder", run.folder.string());
  if (run.error.empty()) {
    json.field("verdict", checks::name_of(run.result.verdict));
  } else {
    json.field("error", run.error);
  }
  add_variant(json, record.varied);
  if (record.figures.is_skipped) json.field("skipped", true);
  if (run.result.is_not_reached) json.field("not_reached", true);
  add_rules(json, record.broken, record.figures.is_known);
  report::add_documented(json, report::documented_in(run.result));
  report::add_points(json, run.result.points);
  report::add_growth(json, run.result.growth);
  json.end_line();
  console.json(line);
}

RunRecord::Proof proof_of(const checks::Result& result, const report::Reason& reason) {
  const auto check = std::ranges::find(result.checks, reason.check, &checks::CheckResult::name);
  if (check == result.checks.end() || check->broken.empty()) return {};
  const checks::Clue* clue = report::why::most_telling(result.why);
  if (clue == nullptr) return {check->message, reason.where};
  if (check->broken.front().rule == checks::kUnmet.id)
    return {clue->text + ' ' + check->message, reason.where, clue->id};
  const checks::Rule* rule = checks::find_rule(check->broken.front().rule);
  const bool is_stall = rule != nullptr && rule->rule_class == checks::Rule::timing;
  const auto snapshot = std::ranges::find(result.why, "snapshot", &checks::Clue::id);
  const bool follows_snapshot = clue->id == "read" && snapshot != result.why.end();
  return {check->message, reason.where, is_stall ? clue->id : "",
          follows_snapshot ? snapshot->text + ' ' + clue->text : clue->text};
}

// A run with known and new failures is reported as the first of the new ones.
void name_cause(const FinishedRun& run, const KnownFailures& known, RunRecord& record) {
  const std::optional<checks::Result> news = known.news_in(run.result, run.reason.check);
  const report::Reason reason = news ? report::reason_for(*news, run.folder) : run.reason;
  record.check = reason.check;
  record.broken = known.with_new_first(rules_broken_in(run.result, reason.check));
  record.proof = proof_of(news ? *news : run.result, reason);
  record.message = news ? record.proof.message : full_cause(run);
}

// To reach a point shows that its rule held only if a violation would have failed the run.
void sort_points(const checks::Result& result, const node::Terms& terms,
                 RunRecord::Figures& figures) {
  const std::vector<checks::LedgerEntry> ledger = checks::ledger_of(result.checks);
  const auto is_waived = [&ledger](const checks::Rule* rule) {
    const auto entry = std::ranges::find(ledger, rule->id, &checks::LedgerEntry::rule);
    if (entry == ledger.end()) return false;
    return !entry->allowed.empty() || (entry->is_suspended() && entry->judged == 0);
  };
  for (const checks::RaftRule& rule : checks::raft_rules()) {
    for (const checks::Situation& one : rule.situations) {
      const bool is_judged = scenario::is_promised(one.point, terms) &&
                             std::ranges::none_of(rule.violated_by, is_waived);
      (is_judged ? figures.reached : figures.unjudged)[one.point] = result.points[one.point];
    }
  }
  for (const checks::Cell& cell : checks::all_cells())
    figures.reached[cell.point] = result.points[cell.point];
}

// The scenario says that some correct servers can never get into its situation.
bool may_be_avoided(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario::all_steps(scenario.steps), &scenario::Step::skips_if_unmet);
}

// The scenario writes past a threshold that it cannot raise, so a snapshot takes the place of the
// entries that it aims at. Another seed would most likely do the same.
bool is_outrun_by_snapshots(const FinishedRun& run, const scenario::Scenario& scenario) {
  using enum checks::Point;
  const auto& kind = scenario.cluster.settings.kind;
  const auto is_settled = [&run](const std::string& id) {
    const checks::Point point = checks::find_point(id).value();
    return run.result.points[point] > 0 || point == conflict_replaced || point == restart_log;
  };
  return checks::is_about(run.reason.check, checks::about::kPoints) && kind &&
         kind->server().fixed.snapshot_threshold > 0 && run.result.points[snapshot_installed] > 0 &&
         std::ranges::all_of(scenario.points, is_settled);
}

// A violation that something may excuse is unknown too, but no later pass may replace it.
bool has_missed_its_aim(const FinishedRun& run, const scenario::Scenario& scenario) {
  // Such a premise may have been missed by chance, unlike one that the nodes have refused, or a
  // message that their design does not send.
  const bool aims_at_cell = std::ranges::any_of(checks::all_cells(), [&](const checks::Cell& cell) {
    return std::ranges::contains(scenario.points, cell.id);
  });
  const bool may_be_chance = may_be_avoided(scenario) && !aims_at_cell;
  return run.exit_code == kUnknown && (!run.is_beyond_kind || may_be_chance) &&
         !is_outrun_by_snapshots(run, scenario) &&
         std::ranges::none_of(run.result.checks, [](const checks::CheckResult& check) {
           return check.verdict == checks::Verdict::unknown && !check.excused.empty();
         });
}

std::string not_understood_in(const checks::Operations& operations) {
  if (operations.wire.undecoded > 0) return "Traffic was not decoded: " + operations.wire.problem;
  return operations.indeterminate.empty()
             ? ""
             : "A reply was indeterminate. " + operations.indeterminate.front().advice;
}

// A run that was cut short has had less time for outages and elections.
RunRecord::Service service_in(const FinishedRun& run, const ServiceMeter& meter) {
  if (run.result.ended != "completed") return {};
  RunRecord::Service service;
  if (!run.result.operations.latencies.empty()) {
    const checks::Latency& latency = run.result.operations.latencies.front();
    service.median_ms = latency.p50.ms;
    service.p99_ms = latency.p99.ms;
    service.max_ms = latency.max.ms;
    service.may_median_be_more = latency.p50.may_be_much_more();
    service.may_p99_be_more = latency.p99.may_be_much_more();
  }
  service.failover_seconds = meter.longest_failover_seconds();
  if (run.tally.terms > 0) service.elections = run.tally.terms;
  if (const std::optional<checks::Outage>& outage = run.result.operations.longest_outage) {
    service.outage_seconds = outage->seconds;
    service.has_unended_outage = outage->is_unended;
  }
  return service;
}

class Rounds {
 public:
  Rounds(std::vector<ScenarioFile> files, const RunOptions& options, report::ConsoleStyle style)
      : files_(std::move(files)),
        options_(options),
        style_(style),
        has_several_(scenarios_among(files_) > 1 || std::ranges::any_of(files_, is_tour)),
        planned_(options_.until_fail ? 0 : files_.size() * options_.repeat),
        queue_(planned_) {}

  SuiteResult run_all(std::size_t skipped) {
    std::vector<double> costs;
    costs.reserve(files_.size());
    for (const ScenarioFile& file : files_)
      costs.push_back(expected_cost(file.scenario));
    const Suite suite{
        .plan = std::bind_front(&Rounds::plan, this),
        .perform = std::bind_front(&Rounds::perform, this),
        .follow_up = std::bind_front(&Rounds::follow_up, this),
        .cost = [&](std::uint64_t task) { return costs[run_of(task).planned % costs.size()]; },
        .skipped = skipped,
        .total = planned_,
        .total_cost = std::reduce(costs.begin(), costs.end()) * options_.repeat};
    if (planned_ != 1 || has_several_ || options_.quiet || skipped > 0)
      return run_suite(suite, options_, style_);
    // A simulated library could end this process, even with exit code 0.
    const bool loads_library = options_.simulate && scenario::kinds_of(files_[0].scenario) !=
                                                        std::vector{&scenario::default_kind()};
    const RunRecord only = loads_library ? run_in_worker(suite, style_) : perform(0, nullptr);
    return {{only}, only.exit_code()};
  }

 private:
  static bool is_tour(const ScenarioFile& file) { return is_disk_tour(file.scenario, file.path); }

  RunQueue::Run run_of(std::uint64_t task) { return queue_.at(task).value(); }

  std::size_t follow_up(std::uint64_t task, const RunRecord& run) {
    if (run.disk_contexts.empty()) return 0;
    seeds_of_tours_[run_of(task).planned] = run.seed;
    return queue_.add(run_of(task).planned, run.variant, run.disk_contexts);
  }

  std::optional<RunRecord> plan(std::uint64_t task) {
    const std::optional<RunQueue::Run> run = queue_.at(task);
    if (!run) return std::nullopt;
    const ScenarioFile& file = files_[run->planned % files_.size()];
    const std::uint64_t round = run->planned / files_.size();
    // The last seed is followed by 0.
    const std::uint64_t seed = run->power_loss ? seeds_of_tours_.at(run->planned)
                                               : options_.seed.value_or(file.scenario.seed) + round;
    return RunRecord{.path = file.path,
                     .scenario = run->power_loss
                                     ? name_with_power_loss(file.scenario.name, *run->power_loss)
                                     : file.scenario.name,
                     .seed = seed,
                     .run_again = command_for(options_, file, seed),
                     .topic = topic_of(file.scenario.tags),
                     .variant = file.variant_number,
                     .varied = file.variant.varied};
  }

  RunRecord perform(std::uint64_t task, RunProgress* progress) {
    constexpr unsigned kMaxSeeds = 3;
    const RunQueue::Run run = run_of(task);
    ScenarioFile file = files_[run.planned % files_.size()];
    RunRecord record = *plan(task);
    if (run.power_loss) {
      file.scenario = tour_with_power_loss(std::move(file.scenario), *run.power_loss);
      file.scenario.log_disk = false;  // so it is no tour itself
      return perform_seed(record, file, false, progress).value();
    }
    // The command that repeats a run names one file and its seed, and must get that seed.
    const bool may_retry =
        scenario::has_premise(file.scenario) && (!options_.seed || planned_ != 1);
    for (unsigned tried = 1;; ++tried) {
      if (auto done = perform_seed(record, file, may_retry && tried < kMaxSeeds, progress))
        return *done;
      record.seed += options_.repeat;  // those in between belong to the other rounds
      record.run_again = command_for(options_, file, record.seed);
    }
  }

  // Nothing if another seed shall be tried.
  std::optional<RunRecord> perform_seed(RunRecord record, const ScenarioFile& file, bool may_retry,
                                        RunProgress* progress) const {
    scenario::Scenario scenario = file.scenario;
    scenario.seed = record.seed;
    ScenarioRunOptions how{options_.simulate, options_.encoded, options_.out,
                           options_.keep,     record.run_again, options_.commit};
    how.settings = settings_of(file.variant);
    how.progress = progress;
    how.surveys = options_.surveys;
    ServiceMeter meter;
    if (!record.varied.empty() || (options_.repeat > 1 && scenario.workload)) how.observer = &meter;
    SweepPoints points(steps_of_tour(scenario));
    if (is_tour(file)) how.observer = &points;
    report::ConsoleLog console(style_);
    const auto began = proxy::monotonic_now();
    const FinishedRun run = run_scenario(scenario, how, console);
    const std::chrono::duration<double> wall = proxy::monotonic_now() - began;
    if (may_retry && has_missed_its_aim(run, scenario)) {
      console.prose(
          fmt::format("\nSeed {} gave no verdict, so the next one is tried.\n\n", record.seed));
      return std::nullopt;
    }
    record.figures = {run.exit_code, run.unmet_line, wall.count(), run.result.numbers};
    const bool has_avoided_points = run.result.is_not_reached &&
                                    checks::is_about(run.reason.check, checks::about::kPoints) &&
                                    may_be_avoided(scenario);
    record.figures.service = service_in(run, meter);
    record.figures.is_skipped =
        run.exit_code == kUnknown && (run.is_beyond_kind || has_avoided_points) && has_several_;
    record.figures.is_not_reached = run.exit_code == kUnknown && run.result.is_not_reached &&
                                    !record.figures.is_skipped && has_several_;
    record.not_understood = not_understood_in(run.result.operations);
    for (const checks::Clue& clue : run.clues)
      if (!clue.identity.empty()) record.exceptions.push_back(clue.identity);
    record.figures.steps = scenario::all_steps(scenario.steps).size();
    record.system = run.result.system;
    if (run.exit_code == kPass) record.disk_contexts = points.contexts();
    record.figures.shows_commits =
        run.result.numbers.committed > 0 || scenario::offers(scenario, scenario::can::kCommits);
    sort_points(run.result, scenario::terms_of(scenario), record.figures);
    for (const std::string& id : scenario.points)
      record.figures.named[checks::find_point(id).value()] = 1;
    std::error_code none;
    const KnownFailures known =
        options_.known.for_run(run.options, run.faults.value_or(std::vector<std::string>{}),
                               fs::absolute(record.path, none).lexically_normal().string());
    name_cause(run, known, record);
    record.figures.is_known = run.exit_code == kFail && known.covers(record.broken);
    print_end(run, scenario, record, known, options_, console);
    record.figures.has_endless_step = run.has_endless_step;
    record.figures.has_begun = run.has_begun_steps;
    record.figures.was_too_slow = run.was_too_slow;
    record.caveats = text_of(from_source(run.clues, checks::Clue::Source::caveat));
    if (!options_.junit.empty()) record.tests = run.result.tests;
    record.documented = report::documented_text(report::documented_in(run.result));
    for (const checks::Growth& growth : run.result.growth)
      record.documented += growth.text + '\n';
    if (!run.folder.empty()) record.folder = folder_text(run.folder);
    return record;
  }

  std::vector<ScenarioFile> files_;
  const RunOptions& options_;
  report::ConsoleStyle style_;
  bool has_several_;  // scenarios, which are judged as a whole
  std::uint64_t planned_;
  RunQueue queue_;
  std::map<std::uint64_t, std::uint64_t> seeds_of_tours_;  // by their planned runs
};

// Returns the scenarios that catch the bugs of tests/real_bugs, in the order in which to run them.
std::vector<std::string> proven_scenarios() {
  std::ifstream file(scenario::shipped_scenarios() / "order.txt");
  return {std::istream_iterator<std::string>(file), {}};
}

void print_caveats(const std::vector<ScenarioFile>& files, const SuiteResult& result,
                   report::ConsoleLog& console) {
  std::set<std::string_view> shown;
  for (const ScenarioFile& file : files) {
    const auto noted = std::ranges::find_if(result.runs, [&file](const RunRecord& run) {
      return run.path == file.path && !run.caveats.empty();
    });
    if (noted != result.runs.end() && shown.insert(noted->caveats).second)
      console.prose(report::printable(file.scenario.name) + ":\n" + noted->caveats);
  }
}

}  // namespace

SuiteResult run_rounds(const std::vector<ScenarioFile>& files, std::size_t skipped,
                       const RunOptions& options, const report::ConsoleStyle& style,
                       report::ConsoleLog& console) {
  const PastRuns past(files, options.simulate);
  // Files that the user names one by one keep their order.
  const auto is_named = [&options](const ScenarioFile& file) {
    return std::ranges::contains(options.paths, file.path);
  };
  std::vector<ScenarioFile> ordered = files;
  if (!std::ranges::all_of(files, is_named))
    put_telling_first(ordered, std::bind_front(&PastRuns::of, &past), proven_scenarios());
  SuiteResult result = Rounds(std::move(ordered), options, style).run_all(skipped);
  past.store(files, result.runs);
  if (result.runs.size() > 1) print_caveats(files, result, console);
  BrokenRules seen;
  for (const RunRecord& run : result.runs)
    seen.append_range(run.broken);
  console.prose(options.known.unused_text(seen));
  return result;
}

}  // namespace engine
