// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/versions.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/linearizability/log_order.h"

namespace linearizability {
namespace {

// The versions of one key.
class Versions {
 public:
  void add(Operation& operation, OpIndex index) {
    operations_.push_back(index);
    numbered_ = numbered_ || operation.log_index != 0;
    if (!operation.mutates()) return;
    if (operation.completed()) {
      known_.emplace(operation.log_index, operation.argument);
    } else {
      unknown_.emplace(operation.argument, &operation);
    }
  }

  // False if the choice among several mutations matters. `sightings` are sorted by version.
  bool attribute(std::span<const Sighting> sightings) {
    bool certain = !known_.contains(0);
    for (const Sighting& sighting : sightings) {
      if (sighting.version == 0 && unknown_.contains(sighting.value)) certain = false;
      if (sighting.version == 0 || known_.contains(sighting.version)) continue;
      const auto [first, last] = unknown_.equal_range(sighting.value);
      if (first == last) continue;  // no operation wrote the value: the checkers will say so
      // A compare-and-set also needs the value before it.
      const auto before = known_.find(sighting.version - 1);
      const bool blind =
          std::all_of(first, last, [](const auto& it) { return it.second->kind == Kind::write; });
      if (!blind && (std::next(first) != last || before == known_.end())) certain = false;
      // Of several writes the one called first: it fits wherever another one does.
      auto chosen = std::find_if(first, last, [&](const auto& it) {
        return it.second->kind == Kind::write ||
               (before != known_.end() && it.second->expected == before->second);
      });
      if (chosen == last) chosen = first;
      chosen->second->log_index = sighting.version;
      known_.emplace(sighting.version, sighting.value);
      unknown_.erase(chosen);
    }
    // An absent key has no version, so nobody can say which deletion was seen.
    return !numbered_ || (certain && !unknown_.contains(kNil));
  }

  const std::vector<OpIndex>& operations() const { return operations_; }

 private:
  std::vector<OpIndex> operations_;
  bool numbered_ = false;
  std::map<std::uint64_t, Value> known_;  // the versions whose mutation is known
  std::multimap<Value, Operation*> unknown_;
};

}  // namespace

std::vector<std::uint32_t> attribute_versions(History& history, std::vector<Sighting> sightings) {
  std::sort(sightings.begin(), sightings.end(), [](const Sighting& a, const Sighting& b) {
    return std::tie(a.key, a.version) < std::tie(b.key, b.version);
  });
  // Only keys with mutations that have no version need this.
  std::map<std::uint32_t, Versions> keys;
  for (const Operation& operation : history.operations) {
    if (operation.mutates() && (!operation.completed() || operation.log_index == 0))
      keys.try_emplace(operation.key);
  }
  for (OpIndex index = 0; index < history.operations.size(); ++index) {
    Operation& operation = history.operations[index];
    if (const auto key = keys.find(operation.key); key != keys.end())
      key->second.add(operation, index);
  }
  std::vector<std::uint32_t> ambiguous;
  for (auto& [key, versions] : keys) {
    const auto [first, last] =
        std::equal_range(sightings.begin(), sightings.end(), Sighting{key},
                         [](const Sighting& a, const Sighting& b) { return a.key < b.key; });
    if (versions.attribute({first, last})) continue;
    const LogOrderResult guess = check_log_order(history, versions.operations(), true);
    if (guess.verdict == LogOrderResult::Verdict::proven) continue;
    ambiguous.push_back(key);
    for (const OpIndex index : versions.operations())
      history.operations[index].log_index = 0;
  }
  return ambiguous;
}

std::optional<Anomaly> falling_version(const History& history) {
  std::vector<const Operation*> by_return;
  std::set<std::uint32_t> deleted;
  for (const Operation& operation : history.operations) {
    if (operation.mutates() && operation.argument == kNil) deleted.insert(operation.key);
    if (operation.completed()) by_return.push_back(&operation);
  }
  std::sort(by_return.begin(), by_return.end(),
            [](const Operation* a, const Operation* b) { return a->ret < b->ret; });
  std::vector<const Operation*> highest(history.keys.size());
  auto next = by_return.begin();
  for (const Operation& operation : history.operations) {
    for (; next != by_return.end() && (*next)->ret < operation.call; ++next) {
      const Operation*& known = highest[(*next)->key];
      if (!known || known->log_index < (*next)->log_index) known = *next;
    }
    const Operation* before = highest[operation.key];
    if (!before || !operation.completed() || operation.log_index == 0) continue;
    if (operation.log_index >= before->log_index || deleted.contains(operation.key)) continue;
    return Anomaly{
        "stale version",
        fmt::format("line {} received version {}, but was called after line {} had received {}",
                    operation.line, operation.log_index, before->line, before->log_index),
        {operation.line, before->line}};
  }
  return std::nullopt;
}

}  // namespace linearizability
