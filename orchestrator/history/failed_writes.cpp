// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/failed_writes.h"

#include <map>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace linearizability {
namespace {

using ByKeyAndValue = std::map<std::pair<std::uint32_t, Value>, const Operation*>;

void keep_first(ByKeyAndValue& writes, const Operation& write) {
  const Operation*& first = writes[{write.key, write.argument}];
  if (first == nullptr || write.call < first->call) first = &write;
}

// A cas that succeeds has read the value that it expects.
std::optional<Value> value_read_by(const Operation& operation) {
  if (operation.kind == Kind::read) return operation.output;
  if (operation.kind == Kind::cas && operation.outcome == Outcome::ok) return operation.expected;
  return std::nullopt;
}

// Null unless the first write of the value began before the read returned.
const Operation* write_seen_by(const Operation& read, const ByKeyAndValue& writes) {
  const auto found = writes.find({read.key, value_read_by(read).value()});
  return found != writes.end() && found->second->call <= read.ret ? found->second : nullptr;
}

}  // namespace

std::optional<Anomaly> read_of_failed_write(const History& history,
                                            std::span<const Operation> failed_writes) {
  ByKeyAndValue failed;
  for (const Operation& write : failed_writes)
    keep_first(failed, write);
  ByKeyAndValue written;
  std::map<std::uint32_t, Timestamp> first_appends;  // by key. They build values from parts
  for (const Operation& write : history.operations) {
    if (!write.mutates()) continue;
    if (write.kind == Kind::append) first_appends.try_emplace(write.key, write.call);
    if (failed.contains({write.key, write.argument})) keep_first(written, write);
  }
  for (const Operation& read : history.operations) {
    if (value_read_by(read).value_or(history.initial) == history.initial) continue;
    const Operation* write = write_seen_by(read, failed);
    const bool may_be_built =
        first_appends.contains(read.key) && first_appends.at(read.key) <= read.ret;
    if (write == nullptr || may_be_built || write_seen_by(read, written) != nullptr) continue;
    const std::string_view value = history.values.at(write->argument);
    return Anomaly{
        "failed write was read",
        fmt::format("line {} read {}, but that value comes from a failed write, in line {}. If "
                    "its client cannot know that, as after a timeout, the outcome must be `info`",
                    read.line, value.empty() ? "nil" : report::brief(value), write->line),
        {write->line, read.line}};
  }
  return std::nullopt;
}

}  // namespace linearizability
