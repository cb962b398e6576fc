// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/summary.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace engine {
namespace {

using Case = SuiteSummary::Case;

constexpr std::array<std::string_view, 10> kTopics{
    "elections", "replication", "persistence",  "snapshots", "membership",
    "reads",     "clients",     "availability", "network",   "other"};

Case case_of(const RunRecord& run) {
  Case one{run.path, run.title(), run.topic, SuiteSummary::kPassed, run.documented, run.folder};
  one.seconds = run.figures.wall_seconds;
  one.run_again = run.run_again;
  one.varied = run.varied;
  one.is_known = run.figures.is_known;
  one.named = run.figures.named;
  one.reached = run.figures.reached;
  if (run.passed()) return one;
  one.outcome = run.figures.is_skipped ? SuiteSummary::kSkipped : SuiteSummary::kUndecided;
  if (run.figures.is_not_reached) one.outcome = SuiteSummary::kNotReached;
  // A signal takes the exit code of a run, but not its verdict.
  if (run.figures.exit_code == kFail || !run.broken.empty()) one.outcome = SuiteSummary::kFailed;
  one.reason = fmt::format("seed {}: {}", run.seed, run.message);
  if (!run.exceptions.empty() && !run.figures.is_not_reached && !run.figures.is_skipped)
    one.reason =
        fmt::format("seed {}, after {}: {}", run.seed, run.exceptions.front(), run.message);
  for (const checks::BrokenRule& broken : run.broken)
    if (!std::ranges::contains(one.rules, broken.rule)) one.rules.push_back(broken.rule);
  return one;
}

std::vector<Case> cases_of(const RunRecords& runs, const std::vector<SkippedScenario>& skipped) {
  std::map<std::pair<std::string, std::string>, Case> by_path;  // and by the name of its variant
  for (const RunRecord& run : runs) {
    Case one = case_of(run);
    one.has_run = true;
    Case& worst = by_path.try_emplace({run.path, one.name}, one).first->second;
    const std::pair counts(worst.runs + 1, worst.passed_runs + (run.passed() ? 1 : 0));
    if (std::pair(one.outcome, one.is_known) < std::pair(worst.outcome, worst.is_known))
      worst = one;
    std::tie(worst.runs, worst.passed_runs) = counts;
  }
  for (const SkippedScenario& one : skipped) {
    Case left_out{one.path, one.title(), one.topic, SuiteSummary::kSkipped, one.reason};
    left_out.varied = one.varied;
    by_path[{one.path, one.title()}] = std::move(left_out);
  }
  std::vector<Case> cases;
  cases.reserve(by_path.size());
  for (auto& [path, one] : by_path)
    cases.push_back(std::move(one));
  std::ranges::stable_sort(cases, {},
                           [](const Case& one) { return std::pair(one.outcome, one.is_known); });
  return cases;
}

bool violates(const RunRecord& run, const checks::RaftRule& rule) {
  return std::ranges::any_of(rule.violated_by, [&run](const checks::Rule* own) {
    return std::ranges::contains(run.broken, own->id, &checks::BrokenRule::rule);
  });
}

// The failure may come from any rule, also from one that seemed to hold in that run.
bool has_unexplained_failure(const RunRecord& run) {
  const auto is_in_table = [](const checks::BrokenRule& broken) {
    return std::ranges::any_of(checks::raft_rules(), [&broken](const checks::RaftRule& rule) {
      return std::ranges::contains(rule.violated_by, broken.rule, &checks::Rule::id);
    });
  };
  return !std::ranges::all_of(run.broken, is_in_table);
}

SuiteSummary::RuleRow row_of(const checks::RaftRule& rule, const RunRecords& runs,
                             const checks::PointCounts& reached) {
  SuiteSummary::RuleRow row{&rule};
  for (const checks::Situation& situation : rule.situations)
    row.held += situation.is_special_case ? 0 : reached[situation.point];
  const std::vector<checks::Point> points = rule.points();
  const auto aims = [&points](const RunRecord& run) {
    return std::ranges::any_of(points, [&run](auto point) { return run.figures.named[point] > 0; });
  };
  if (rule.cells) {
    const auto has_looked_for_harm = [&](const RunRecord& run) {
      return aims(run) && run.passed();
    };
    row.unjudged = std::exchange(
        row.held, static_cast<std::uint64_t>(std::ranges::count_if(runs, has_looked_for_harm)));
  }
  // A stall that also stops the scenarios of other rules says nothing about this one.
  std::set<std::string_view> other_stalls;
  for (const RunRecord& run : runs)
    if (!run.proof.clue.empty() && !aims(run)) other_stalls.insert(run.proof.clue);
  for (const RunRecord& run : runs) {
    const bool aims_at_it = aims(run);
    for (const checks::Situation& situation : rule.situations)
      row.unjudged += run.figures.unjudged[situation.point];
    row.violations += violates(run, rule) ? 1U : 0U;
    row.missed_attempts += aims_at_it && run.figures.is_not_reached ? 1U : 0U;
    row.failed_attempts +=
        aims_at_it && !run.broken.empty() && !other_stalls.contains(run.proof.clue) ? 1U : 0U;
  }
  return row;
}

// The runs of a suite print no notes of their own.
// What an unknown run did not understand may be why it is unknown, so that comes first.
void add_note_on_traffic(const RunRecords& runs, std::vector<std::string>& notes) {
  std::map<std::string, std::pair<bool, std::size_t>> by_text;
  for (const RunRecord& run : runs) {
    if (run.not_understood.empty()) continue;
    auto& [has_unknown_run, count] = by_text[run.not_understood];
    has_unknown_run = has_unknown_run || run.exit_code() == kUnknown;
    ++count;
  }
  if (by_text.empty()) return;
  const auto& [text, weight] =
      *std::ranges::max_element(by_text, {}, [](const auto& one) { return one.second; });
  notes.push_back(fmt::format("In {}: {}", evidence::count(weight.second, "run"), text));
}

std::vector<SuiteSummary::Skips> skips_among(const std::vector<SkippedScenario>& skipped) {
  std::map<std::string, std::size_t> by_keys;
  for (const SkippedScenario& one : skipped)
    ++by_keys[one.keys];
  std::vector<SuiteSummary::Skips> all;
  for (const auto& [keys, count] : by_keys)
    if (count > 0) all.push_back({keys, count});
  std::ranges::stable_sort(all, [](const auto& a, const auto& b) {
    return std::pair(!a.keys.empty(), a.count) > std::pair(!b.keys.empty(), b.count);
  });
  return all;
}

}  // namespace

std::string topic_of(const std::vector<std::string>& tags) {
  static const std::vector<std::pair<std::string_view, std::vector<std::string_view>>> kTags{
      {"membership", {"membership"}},
      {"snapshots", {"snapshots", "snapshot", "part_d"}},
      {"reads", {"reads"}},
      {"persistence", {"persistence", "disk", "part_c"}},
      {"elections", {"election", "transfer", "part_a"}},
      {"replication", {"replication", "part_b"}},
      {"clients", {"sessions", "kv", "clients", "workload"}},
      {"availability", {"availability", "incident", "faults"}},
      {"network", {"network", "partition"}},
      {"persistence", {"crash", "kill"}}};
  for (const auto& [topic, words] : kTags)
    if (std::ranges::find_first_of(tags, words) != tags.end()) return std::string(topic);
  return std::string(kTopics.back());
}

std::string SuiteSummary::RuleRow::status() const {
  if (violations > 0) return fmt::format("VIOLATED in {}", evidence::grouped(violations));
  if (is_in_doubt()) return "IN DOUBT*";
  if (has_held()) return "held " + evidence::count(held, "time");
  return was_never_exercised() ? "never exercised" : "not checked";
}

SuiteSummary::SuiteSummary(const RunRecords& runs, const std::vector<SkippedScenario>& skipped,
                           int its_exit_code)
    : exit_code(its_exit_code), cases(cases_of(runs, skipped)), causes(causes_among(runs)) {
  bool has_points = false;
  std::set<std::string> systems;
  for (const RunRecord& run : runs) {
    if (!run.system.empty()) systems.insert(run.system);
    if (run.system.empty() && run.figures.exit_code <= kUnknown)
      systems.emplace();  // squall's own Raft
    const bool counts = !has_unexplained_failure(run);
    for (const checks::Situation& situation : checks::all_situations()) {
      reached[situation.point] += counts ? run.figures.reached[situation.point] : 0;
      has_points = has_points || run.figures.reached[situation.point] > 0;
    }
  }
  if (!systems.empty()) system = systems.size() == 1 ? *systems.begin() : "several systems";
  for (const checks::RaftRule& rule : checks::raft_rules())
    if (has_points) rules.push_back(row_of(rule, runs, reached));
  if (has_points) handlers = HandlerTable::of(runs);
  for (const std::string_view name : kTopics) {
    Topic topic{std::string(name)};
    for (const Case& one : cases) {
      if (one.topic != name) continue;
      ++topic.counts.at(one.outcome);
      ++totals.at(one.outcome);
    }
    if (topic.counts != Counts{}) topics.push_back(std::move(topic));
  }
  skipped_midway = std::max(totals[kSkipped], skipped.size()) - skipped.size();
  runs_made = runs.size();
  runs_passed = static_cast<std::size_t>(std::ranges::count_if(runs, &RunRecord::passed));
  skips = skips_among(skipped);
  comparison = comparison_of(runs);

  for (const checks::RaftRule& rule : checks::raft_rules()) {
    if (!row_of(rule, runs, reached).is_untested()) continue;
    if (exit_code == kPass) exit_code = kUnknown;
    notes.push_back(fmt::format("No run has exercised \"{}\", although a scenario aims at it. {}",
                                rule.title, rule.how_to_reach));
  }
  const auto has_verdict = [](const RunRecord& run) {
    return !run.figures.is_skipped && !run.figures.is_not_reached;
  };
  if (exit_code == kPass && !runs.empty() && std::ranges::none_of(runs, has_verdict))
    exit_code = kUnknown;
  if (runs.size() > 1) add_note_on_traffic(runs, notes);
}

std::string SuiteSummary::score() const {
  const std::size_t left_out = totals[kSkipped] - skipped_midway;
  std::string text =
      fmt::format("{} of {} passed", totals[kPassed], cases.size() + not_run - left_out);
  if (totals[kFailed] > 0) text += fmt::format(", {} failed", totals[kFailed]);
  if (const auto known = std::ranges::count_if(cases, &Case::is_known); known > 0)
    text +=
        std::cmp_equal(known, totals[kFailed]) ? " as known" : fmt::format(" ({} as known)", known);
  if (totals[kUndecided] > 0) text += fmt::format(", {} unknown", totals[kUndecided]);
  if (totals[kNotReached] > 0) text += fmt::format(", {} not reached", totals[kNotReached]);
  if (skipped_midway > 0) text += fmt::format(", {} skipped midway", skipped_midway);
  if (not_run > 0) text += fmt::format(", {} not run", not_run);
  if (left_out > 0) text += fmt::format("; {} skipped", left_out);
  if (runs_made <= cases.size() - left_out) return text;
  return fmt::format("{} of {} runs passed. By scenario: {}", runs_passed, runs_made, text);
}

}  // namespace engine
