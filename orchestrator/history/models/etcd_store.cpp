// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/etcd_store.h"

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace linearizability::etcd {

using report::brief;

std::optional<Mismatch> Store::execute(const Request& request, Revision revision) {
  ++work_;
  if (request.type == Request::Type::revoke && request.lease != 0) {
    for (const auto& [key, entry] : entries_) {
      ++work_;
      if (entry.lease != request.lease) continue;
      return Mismatch{fmt::format("revoked the lease of key {}, which stays", brief(key)), {key}};
    }
  }
  if (auto mismatch = compare_conditions(request)) return mismatch;
  for (const Step& step : request.steps()) {
    if (step.type == Step::Type::range) {
      if (auto mismatch = compare_range(step)) return mismatch;
      continue;
    }
    const bool changed = apply(step, revision);
    if (step.type == Step::Type::put || step.deleted == (changed ? 1 : 0)) continue;
    return Mismatch{fmt::format("says that it deleted {} keys, but key {} was {}", step.deleted,
                                brief(step.key), changed ? "present" : "absent"),
                    {step.key}};
  }
  return std::nullopt;
}

std::optional<Mismatch> Store::compare_conditions(const Request& request) const {
  const Condition* unmet = first_false(request.conditions);
  if (request.failed == (unmet != nullptr)) return std::nullopt;
  if (unmet) {
    return Mismatch{
        fmt::format("succeeded, although its comparison of key {} did not hold", brief(unmet->key)),
        {unmet->key}};
  }
  Mismatch mismatch{"was refused, although its comparisons held"};
  for (const Condition& condition : request.conditions)
    mismatch.keys.push_back(condition.key);
  return mismatch;
}

std::optional<Mismatch> Store::compare_range(const Step& step) {
  const auto about = [](std::string_view key, std::string_view what) {
    return Mismatch{fmt::format("read key {} {}", brief(key), what), {key}};
  };
  constexpr std::string_view kAbsent = "which was absent, out of order or out of its range";
  auto found = step.found.begin();
  std::int64_t count = 0;
  for (auto at = entries_.lower_bound(step.key); at != entries_.end() && step.covers(at->first);
       ++at) {
    ++work_;
    ++count;
    if (step.limit != 0 && count > step.limit) continue;
    if (found == step.found.end() || found->key > at->first) {
      return about(at->first,
                   fmt::format("as absent, but revision {} had put it", at->second.modified));
    }
    if (found->key < at->first) return about(found->key, kAbsent);
    const std::string differs = difference(*found++, at->second);
    if (!differs.empty()) return about(at->first, differs);
  }
  if (found != step.found.end()) {
    if (step.limit == 0 || count < step.limit) return about(found->key, kAbsent);
    return Mismatch{fmt::format("returned more keys than its limit of {}", step.limit)};
  }
  if (step.count.value_or(count) == count) return std::nullopt;
  return Mismatch{
      fmt::format("counted {} keys, but its range had {}", *step.count, count), {}, &step};
}

std::string Store::difference(const Found& found, const Entry& entry) {
  if (found.value.value_or(entry.value) != entry.value)
    return fmt::format("as {}, but it held {}", brief(*found.value), brief(entry.value));
  if (found.modified != 0 && found.modified != entry.modified)
    return fmt::format("with ModRevision {} instead of {}", found.modified, entry.modified);
  if (found.version != 0 && found.version != entry.version)
    return fmt::format("with Version {} instead of {}", found.version, entry.version);
  return {};
}

const Condition* Store::first_false(const std::vector<Condition>& conditions) const {
  for (const Condition& condition : conditions) {
    const auto at = entries_.find(condition.key);
    const Entry entry = at == entries_.end() ? Entry{} : at->second;
    const bool holds = condition.version > 0 ? entry.version == condition.version
                                             : entry.modified == condition.revision;
    if (!holds) return &condition;
  }
  return nullptr;
}

bool Store::apply(const std::vector<Step>& steps, Revision revision) {
  bool changed = false;
  for (const Step& step : steps)
    changed = apply(step, revision) || changed;
  return changed;
}

bool Store::apply(const Step& step, Revision revision) {
  const auto at = entries_.find(step.key);
  const bool present = at != entries_.end();
  if (step.type == Step::Type::put) {
    set(step.key, Entry{step.value, revision, present ? at->second.version + 1 : 1, step.lease});
    return true;
  }
  if (step.type == Step::Type::range || !present) return false;
  set(step.key, std::nullopt);
  return true;
}

bool Store::expire(std::int64_t lease) {
  std::vector<std::string_view> keys;
  for (const auto& [key, entry] : entries_) {
    if (entry.lease == lease) keys.push_back(key);
  }
  work_ += entries_.size();
  for (const std::string_view key : keys)
    set(key, std::nullopt);
  return !keys.empty();
}

void Store::set(std::string_view key, const std::optional<Entry>& entry) {
  ++work_;
  const auto at = entries_.find(key);
  undo_.emplace_back(key, at == entries_.end() ? std::nullopt : std::optional(at->second));
  if (entry) {
    entries_[key] = *entry;
  } else {
    entries_.erase(key);
  }
}

void Store::undo_to(std::size_t mark) {
  for (; undo_.size() > mark; undo_.pop_back()) {
    const auto& [key, entry] = undo_.back();
    if (entry) {
      entries_[key] = *entry;
    } else {
      entries_.erase(key);
    }
  }
}

}  // namespace linearizability::etcd
