// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/earlier_value.h"

#include <set>
#include <unordered_map>

namespace linearizability {
namespace {

struct KeyValues {
  const Operation* first = nullptr;  // the first to return a value
  Value value = kNil;
  std::set<Value> written;
};

void add(KeyValues& key, const Operation& operation) {
  if (operation.kind != Kind::read && operation.mutates()) key.written.insert(operation.argument);
  const bool reads = operation.kind == Kind::read || operation.outcome == Outcome::cas_failed;
  const bool compares = operation.kind == Kind::cas && operation.outcome == Outcome::ok;
  if (!operation.completed() || !(reads || compares)) return;
  if (key.first && key.first->ret <= operation.ret) return;
  key.first = &operation;
  key.value = reads ? operation.output : operation.expected;
}

}  // namespace

std::optional<Value> earlier_value(const History& history, const HistoryResult& result) {
  std::unordered_map<std::uint32_t, KeyValues> failed;
  for (const KeyResult& key : result.keys) {
    if (key.verdict == Verdict::not_linearizable) failed.try_emplace(key.key);
  }
  for (const Operation& operation : history.operations) {
    if (const auto key = failed.find(operation.key); key != failed.end())
      add(key->second, operation);
  }
  std::optional<Value> earlier;
  for (const auto& [number, key] : failed) {
    const bool written =
        !key.first || key.value == history.initial || key.written.contains(key.value);
    if (written || earlier.value_or(key.value) != key.value) return std::nullopt;
    earlier = key.value;
  }
  return earlier;
}

}  // namespace linearizability
