// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/campaign.h"

#include <algorithm>
#include <utility>

#include "orchestrator/evidence/describe.h"
#include "raft/random.h"

namespace search {
namespace {

constexpr std::uint64_t kRecentScenarios = 32;

Group group_of(std::uint64_t seed, const Trial& trial) {
  return {.verdict = trial.verdict,
          .signature = trial.signatures.empty() ? "" : trial.signatures.front(),
          .check = trial.check,
          .count = 1,
          .seeds = {seed},
          .reason = trial.reason,
          .folder = trial.folder,
          .run_again = "",
          .message = trial.message.empty() ? trial.reason : trial.message,
          .faults = trial.faults,
          .broken = trial.broken,
          .is_known = trial.is_known,
          .options = trial.options};
}

// Further rules that a run breaks are often consequences of the first. Tests are independent, and
// a flaky one must not hide the others. The limit only bounds the size of a campaign.
std::vector<Group> groups_of_other_tests(const Group& first,
                                         const std::vector<node::TestCase>& tests) {
  constexpr std::size_t kMaxGroupsOfSeed = 500;
  std::vector<Group> others;
  for (std::size_t i = 1; i < std::min(first.broken.size(), kMaxGroupsOfSeed); ++i) {
    const checks::BrokenRule& broken = first.broken[i];
    const auto test = std::ranges::find(tests, broken.detail, &node::TestCase::name);
    if (test == tests.end() || !broken.rule.starts_with("tests.")) continue;
    Group& other = others.emplace_back(first);
    other.check = "tests";
    other.signature = engine::signature_of(broken);
    other.message = evidence::failure_of(*test);
    other.reason = "tests: " + other.message;
    other.broken = {broken};
    other.counted_elsewhere = 1;
  }
  return others;
}

void add_to_documented(std::vector<Documented>& sums, const Documented& more) {
  const auto sum = std::ranges::lower_bound(sums, more.what, {}, &Documented::what);
  if (sum == sums.end() || sum->what != more.what) {
    sums.insert(sum, more);
    return;
  }
  sum->count += more.count;
  sum->of += more.of;
  sum->seeds += more.seeds;
  if (more.most > sum->most || (more.most == sum->most && more.most_seed < sum->most_seed)) {
    sum->most = more.most;
    sum->most_seed = more.most_seed;
  }
}

}  // namespace

bool Trial::fails_with(const checks::BrokenRule& rule) const {
  return verdict == TrialVerdict::fail && std::ranges::count(broken, rule) > 0;
}

Group* Campaign::add(const Lineage& lineage, const Trial& trial) {
  const std::uint64_t place = seeds++;
  add_activity(activity, trial.activity);
  recoveries.add(trial.recoveries);
  add_event_counts(events, trial.events);
  for (const Sometimes& one : trial.sometimes)
    add_sometimes(sometimes, one);
  if (!trial.workload.empty()) ++workloads[trial.workload];
  for (const std::string& trait : trial.cluster)
    ++clusters[trait];
  for (const Documented& amount : trial.documented)
    add_to_documented(documented, amount);
  for (const auto& [resource, text] : trial.growth)
    growth.try_emplace(resource, text + " (seed " + std::to_string(lineage.back()) + ')');
  const std::size_t known = coverage.size();
  for (const std::string& point : trial.points) {
    if (coverage.size() < kMostPoints || !is_open_ended(point) || coverage.contains(point))
      ++coverage[point];
  }
  if (trial.verdict != TrialVerdict::pass) {
    const Group group = group_of(lineage.back(), trial);
    for (const Group& other : groups_of_other_tests(group, trial.tests))
      add_to_groups(groups, other);
    return &add_to_groups(groups, group);
  }
  if (coverage.size() > known) corpus[place] = lineage;
  if (corpus.size() > kRecentScenarios + kLag) corpus.erase(corpus.begin());
  return nullptr;
}

void Campaign::merge(const Campaign& other) {
  seeds += other.seeds;
  seconds = std::max(seconds, other.seconds);
  add_activity(activity, other.activity);
  for (const auto& [point, number] : other.coverage)
    coverage[point] += number;
  for (const auto& [workload, number] : other.workloads)
    workloads[workload] += number;
  for (const auto& [trait, number] : other.clusters)
    clusters[trait] += number;
  for (const Documented& amount : other.documented)
    add_to_documented(documented, amount);
  recoveries.add(other.recoveries);
  add_event_counts(events, other.events);
  for (const Sometimes& one : other.sometimes)
    add_sometimes(sometimes, one);
  growth.insert(other.growth.begin(), other.growth.end());
  for (const Group& group : other.groups)
    add_to_groups(groups, group);
}

void Campaign::mark_known(const engine::KnownFailures& known) {
  for (Group& group : std::exchange(groups, {})) {
    group.is_known = known.for_run(group.options, group.faults).covers(group.broken);
    add_to_groups(groups, group);
  }
}

Lineage Campaign::guide(std::uint64_t place, std::uint64_t seed) const {
  raft::Random random(~seed);
  if (place < kLag || random.below(2) == 0) return {seed};
  const auto end = corpus.upper_bound(place - kLag);
  const auto old_enough = static_cast<std::uint64_t>(std::distance(corpus.begin(), end));
  if (old_enough == 0) return {seed};
  const std::uint64_t back = random.between(1, std::min(old_enough, kRecentScenarios));
  Lineage lineage = std::prev(end, static_cast<std::ptrdiff_t>(back))->second;
  lineage.push_back(seed);
  return lineage;
}

std::uint64_t Campaign::count(TrialVerdict verdict) const {
  if (verdict == TrialVerdict::pass)
    return seeds - count(TrialVerdict::fail) - count(TrialVerdict::unknown);
  std::uint64_t sum = 0;
  for (const Group& group : groups)
    sum += group.verdict == verdict ? group.own_count() : 0;
  return sum;
}

std::uint64_t Campaign::known_failures() const {
  std::uint64_t sum = 0;
  for (const Group& group : groups)
    sum += group.is_known && group.verdict == TrialVerdict::fail ? group.own_count() : 0;
  return sum;
}

std::uint64_t Campaign::unfinished() const {
  const auto group = std::ranges::find(groups, kUnfinished, &Group::check);
  return group == groups.end() ? 0 : group->count;
}

engine::BrokenRules Campaign::broken_rules() const {
  engine::BrokenRules all;
  for (const Group& group : groups)
    all.insert(all.end(), group.broken.begin(), group.broken.end());
  return all;
}

std::vector<std::string> Campaign::never_reached() const {
  std::vector<std::string> points = expected_points();
  std::erase_if(points, [this](const std::string& point) { return coverage.contains(point); });
  return points;
}

}  // namespace search
