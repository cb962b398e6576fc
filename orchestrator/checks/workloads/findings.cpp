// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/workloads/findings.h"

#include <algorithm>
#include <span>

#include <fmt/format.h>

#include "orchestrator/checks/amounts.h"

namespace checks::workloads {
namespace {

constexpr std::size_t kMostFaultsNamed = 3;

// `breaches` are sorted by `at`, and not empty.
Amount amount_of(const Record& record, const Rule& rule, std::uint64_t of,
                 std::span<const Breach> breaches) {
  const std::string first = record.clock(breaches.front().at);
  const std::string last = record.clock(breaches.back().at);
  std::string detail =
      first == last ? "at " + first : fmt::format("between {} and {}", first, last);
  if (!breaches.front().after.empty()) detail += ", after " + breaches.front().after;
  return {std::string(rule.counted), breaches.size(), of, std::move(detail)};
}

std::string faults_during(const Record& record, raft::Time from, raft::Time to) {
  std::string text;
  std::size_t found = 0;
  for (const Spell& spell : record.spells) {
    if (spell.fault.empty() || spell.to < from || spell.from > to) continue;
    if (++found > kMostFaultsNamed) continue;
    text += fmt::format("{} {} {} {}", found == 1 ? " Faults at that time:" : ",", spell.fault,
                        spell.from == spell.to ? "at" : "from", record.clock(spell.from));
    if (spell.from != spell.to && spell.to != raft::Time::max())
      text += " to " + record.clock(spell.to);
  }
  if (found > kMostFaultsNamed) text += fmt::format(" and {} more", found - kMostFaultsNamed);
  return found == 0 ? text : text + '.';
}

}  // namespace

void Breach::allow_after(const Excuses::Excuse* excuse) {
  if (allowed || excuse == nullptr) return;
  allowed = true;
  after = excuse->what;
}

void Findings::weigh(const Record& record, const Rule& rule, std::uint64_t of,
                     std::vector<Breach> breaches) {
  std::ranges::stable_sort(breaches, {},
                           [](const Breach& one) { return std::pair(one.allowed, one.at); });
  const auto first_allowed = std::ranges::find(breaches, true, &Breach::allowed);
  const std::span<const Breach> forbidden(breaches.begin(), first_allowed);
  const std::span<const Breach> allowed(first_allowed, breaches.end());
  if (!allowed.empty()) documented.push_back(amount_of(record, rule, of, allowed));
  if (forbidden.empty()) return;
  const std::string amount = text_of(amount_of(record, rule, of, forbidden));
  if (!violation.empty()) {
    violation += fmt::format(" Also {}.", amount);
    return;
  }
  violation = fmt::format("{} {}.", rule.text, amount);
  const Breach& first = forbidden.front();
  lines = first.lines;
  violation += fmt::format(" {}.", first.account);
  if (forbidden.size() > 1 && !forbidden.back().account.empty())
    violation += fmt::format(" The last case: {}.", forbidden.back().account);
  violation += faults_during(record, std::min(first.at, first.seen),
                             std::max(forbidden.back().at, first.seen));
}

Decision decision_on(std::string_view workload) {
  if (workload == "set") return decide_set;
  if (workload == "transactions") return decide_transactions;
  if (workload == "locks") return decide_locks;
  return workload == "watch" ? decide_watch : nullptr;
}

}  // namespace checks::workloads
