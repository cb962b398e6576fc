// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/recoveries.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/describe.h"

namespace search {
namespace {

void add_count(std::vector<RecoveryCount>& counts, const RecoveryCount& more) {
  const auto key = [](const RecoveryCount& one) { return std::tie(one.fault, one.ms); };
  const auto place = std::ranges::lower_bound(counts, key(more), {}, key);
  if (place != counts.end() && key(*place) == key(more)) {
    place->count += more.count;
  } else {
    counts.insert(place, more);
  }
}

}  // namespace

Recoveries Recoveries::of_run(const checks::Operations& operations, std::uint64_t seed) {
  Recoveries run{operations.longest_outage.value_or(checks::Outage{}),
                 seed,
                 {},
                 operations.actions,
                 operations.wire};
  run.effects = operations.effects;
  run.restarts = operations.restarts;
  for (const auto& [fault, times] : operations.recoveries) {
    for (const std::uint64_t ms : times) {
      std::uint64_t unit = 100;
      while (ms / unit >= 100)
        unit *= 10;
      add_count(run.counts, {fault, (ms + unit / 2) / unit * unit, 1});
    }
  }
  return run;
}

void Recoveries::add(const Recoveries& more) {
  if (std::pair(more.longest.seconds, longest_seed) >
      std::pair(longest.seconds, more.longest_seed)) {
    longest = more.longest;
    longest_seed = more.longest_seed;
  }
  wire.add(more.wire);
  restarts.add(more.restarts);
  for (const auto& [fault, count] : more.effects)
    effects[fault] += count;
  for (const auto& [reason, rules] : more.suspended) {
    for (const auto& [rule, seeds] : rules)
      suspended[reason][rule] += seeds;
  }
  for (const RecoveryCount& count : more.counts)
    add_count(counts, count);
  for (const auto& [name, count] : more.actions) {
    checks::ActionCount& sum = actions[name];
    sum = {sum.tried + count.tried, sum.worked + count.worked,
           sum.failed_unhindered + count.failed_unhindered,
           count.error.empty() ? sum.error : count.error, sum.misaimed + count.misaimed};
  }
}

bool Recoveries::has_broken_action() const {
  constexpr std::uint64_t kChancesUnderFaults = 3;
  return std::ranges::any_of(actions, [](const auto& action) {
    const checks::ActionCount& count = action.second;
    return count.worked == 0 &&
           (count.failed_unhindered > 0 || count.tried - count.misaimed >= kChancesUnderFaults);
  });
}

std::vector<std::string> Recoveries::times_by_fault() const {
  std::multimap<std::uint64_t, std::string, std::greater<>> by_worst;
  for (auto first = counts.begin(), end = first; first != counts.end(); first = end) {
    std::uint64_t total = 0;
    for (; end != counts.end() && end->fault == first->fault; ++end)
      total += end->count;
    auto median = first;
    for (std::uint64_t seen = median->count; 2 * seen < total; seen += median->count)
      ++median;
    const std::uint64_t worst = (end - 1)->ms;
    by_worst.emplace(
        worst, fmt::format("{} {:g}/{:g}", first->fault, static_cast<double>(median->ms) / 1000,
                           static_cast<double>(worst) / 1000));
  }
  std::vector<std::string> times;
  times.reserve(by_worst.size());
  for (const auto& [worst, text] : by_worst)
    times.push_back(text);
  return times;
}

std::vector<std::string> Recoveries::effects_by_fault() const {
  std::multimap<std::uint64_t, std::string> by_count;
  for (const auto& [fault, count] : effects)
    by_count.emplace(count, fault + ' ' + evidence::grouped(count));
  std::vector<std::string> items;
  items.reserve(by_count.size());
  for (const auto& [count, text] : by_count)
    items.push_back(text);
  return items;
}

std::vector<std::string> Recoveries::facts() const {
  std::vector<std::string> all;
  if (!effects.empty())
    all.push_back(fmt::format("took effect: {}", fmt::join(effects_by_fault(), ", ")));
  if (longest.seconds > 0)
    all.push_back(fmt::format("longest outage: {} (seed {})", longest.text(), longest_seed));
  if (!counts.empty())
    all.push_back(
        fmt::format("seconds to recover, median/worst: {}", fmt::join(times_by_fault(), ", ")));
  all.append_range(restarts.lines());
  std::string untried;
  for (const auto& [name, count] : actions) {
    if (count.tried == 0) untried += (untried.empty() ? "" : ", ") + name;
  }
  if (!untried.empty()) all.push_back(fmt::format("of the actions, {} never ran", untried));
  if (!wire.is_absent() && wire.problem.empty()) all.push_back(wire.text());
  return all;
}

std::vector<std::string> Recoveries::notes() const {
  std::vector<std::string> all;
  for (const auto& [name, count] : actions) {
    if (count.tried > 0 && count.worked == 0) all.push_back(count.text(name));
  }
  if (!wire.problem.empty()) all.push_back(wire.text());
  for (const auto& [reason, rules] : suspended) {
    std::string names;
    for (const auto& [rule, seeds] : rules)
      names +=
          fmt::format("{}{} ({})", names.empty() ? "" : ", ", rule, evidence::count(seeds, "seed"));
    all.push_back(fmt::format("suspended because {}: {}", reason, names));
  }
  if (has_broken_action()) all.emplace_back("an action never worked, so the soak is no pass");
  return all;
}

}  // namespace search
