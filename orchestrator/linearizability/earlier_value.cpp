// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/earlier_value.h"

#include <unordered_map>
#include <vector>

namespace linearizability {
namespace {

struct KeyValues {
  const Operation* first = nullptr;  // the first to return a value
  Value value = kNil;
  std::vector<const Operation*> writes;
};

void add(KeyValues& key, const Operation& operation) {
  if (operation.kind != Kind::read && operation.mutates()) key.writes.push_back(&operation);
  const bool reads = operation.kind == Kind::read || operation.outcome == Outcome::cas_failed;
  const bool compares = operation.kind == Kind::cas && operation.outcome == Outcome::ok;
  if (!operation.completed() || !(reads || compares)) return;
  if (key.first && key.first->ret <= operation.ret) return;
  key.first = &operation;
  key.value = reads ? operation.output : operation.expected;
}

}  // namespace

std::optional<EarlierValue> earlier_value(const History& history, const HistoryResult& result) {
  std::unordered_map<std::uint32_t, KeyValues> failed;
  for (const KeyResult& key : result.keys) {
    if (key.verdict == Verdict::not_linearizable) failed.try_emplace(key.key);
  }
  for (const Operation& operation : history.operations) {
    if (const auto key = failed.find(operation.key); key != failed.end())
      add(key->second, operation);
  }
  std::optional<EarlierValue> earlier;
  for (const auto& [number, key] : failed) {
    if (!earlier) earlier = {key.value};
    if (!key.first || key.value == history.initial || earlier->value != key.value)
      return std::nullopt;
    for (const Operation* write : key.writes) {
      if (write->argument != key.value || write->call > key.first->ret) continue;
      if (write->completed() && write->ret < key.first->call) return std::nullopt;
      earlier->may_be_written = true;
    }
  }
  return earlier;
}

}  // namespace linearizability
