// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/policy/ledger.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/wire/seconds.h"
#include "raft/assert.h"

namespace checks {

LedgerEntry& Ledger::entry_of(const Rule& rule) {
  const auto found = std::ranges::find(entries_, rule.id, &LedgerEntry::rule);
  return found != entries_.end() ? *found
                                 : entries_.emplace_back(LedgerEntry{std::string(rule.id)});
}

void Ledger::count(std::initializer_list<const Rule*> rules, std::uint64_t times) {
  for (const Rule* rule : rules)
    count(*rule, times);
}

void Ledger::allow(const Rule& rule, std::string_view what, std::uint64_t times) {
  RAFT_ASSERT(!what.empty());
  std::vector<Allowance>& allowed = entry_of(rule).allowed;
  const auto same = std::ranges::find(allowed, what, &Allowance::what);
  if (same == allowed.end()) return allowed.push_back({std::string(what), times});
  same->count += times;
}

bool Ledger::admits(const Rule& rule, const node::Terms& terms) {
  const RuleStatus status = status_of(rule, terms);
  if (status.applies()) return true;
  LedgerEntry& entry = entry_of(rule);
  if (!entry.why_inapplicable.empty()) return false;
  entry.why_inapplicable = status.reason;
  entry.evidence = status.evidence;
  entry.is_optional = status.is_optional;
  return false;
}

void Ledger::suspend(const Rule& rule, raft::Duration since, std::string_view reason) {
  RAFT_ASSERT(!reason.empty());
  LedgerEntry& entry = entry_of(rule);
  const double seconds = std::max(squall::in_seconds(since), 0.0);
  if (entry.is_suspended() && entry.since <= seconds) return;
  entry.since = seconds;
  entry.reason = reason;
}

bool Ledger::is_suspended_throughout() const {
  return std::ranges::any_of(entries_, &LedgerEntry::is_suspended) &&
         std::ranges::all_of(entries_, [](const LedgerEntry& one) { return one.judged == 0; });
}

std::vector<LedgerEntry> ledger_of(const std::vector<CheckResult>& results) {
  std::vector<LedgerEntry> all;
  for (const CheckResult& check : results) {
    all.append_range(check.ledger);
    all.push_back({check.name, check.judged});
  }
  return all;
}

std::vector<std::string> suspension_notes(const std::vector<LedgerEntry>& ledger) {
  struct Group {
    double since = 0;
    bool is_partial = false;
    std::vector<std::string_view> rules{};
  };
  std::map<std::string_view, Group> by_reason;
  for (const LedgerEntry& entry : ledger) {
    if (entry.why_unchecked().empty()) continue;
    Group& group = by_reason.try_emplace(entry.why_unchecked(), Group{entry.since}).first->second;
    group.since = std::min(group.since, entry.since);
    group.is_partial = group.is_partial || entry.judged > 0;
    group.rules.push_back(entry.rule);
  }
  std::vector<std::string> notes;
  notes.reserve(by_reason.size());
  for (const auto& [reason, group] : by_reason) {
    notes.push_back(fmt::format("not checked{}, because {}: {}",
                                group.is_partial ? fmt::format(" from {:.1f} s", group.since) : "",
                                reason, fmt::join(group.rules, ", ")));
  }
  return notes;
}

std::vector<std::string> allowance_notes(const std::vector<LedgerEntry>& ledger) {
  constexpr std::size_t kMaxPerRule = 2;  // a long run has an excuse for each of its faults
  std::vector<std::string> notes;
  for (const LedgerEntry& entry : ledger) {
    if (entry.allowed.empty()) continue;
    std::vector<std::string> parts;
    for (const Allowance& one : entry.allowed)
      parts.push_back(one.what + (one.count > 1 ? fmt::format(" ({} times)", one.count) : ""));
    if (parts.size() > kMaxPerRule) {
      parts[kMaxPerRule] = fmt::format("and {} more", parts.size() - kMaxPerRule);
      parts.resize(kMaxPerRule + 1);
    }
    notes.push_back(fmt::format("{} allowed {}", entry.rule, fmt::join(parts, "; ")));
  }
  return notes;
}

}  // namespace checks
