// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/workload.h"

#include <algorithm>
#include <utility>

#include "orchestrator/workloads/shipped.h"
#include "raft/assert.h"

namespace workloads {

std::span<const Descriptor* const> all() {
  static constexpr std::array kAll{&kSet, &kTransactions, &kLocks, &kWatch, &kQueue};
  return kAll;
}

std::vector<std::string_view> names() {
  std::vector<std::string_view> found;
  std::ranges::transform(all(), std::back_inserter(found), &Descriptor::name);
  return found;
}

std::vector<std::string_view> names_with_registers() {
  std::vector<std::string_view> found = names();
  found.insert(found.begin(), kRegisters);
  return found;
}

const Descriptor* named(std::string_view name) {
  const auto found = std::ranges::find(all(), name, &Descriptor::name);
  return found == all().end() ? nullptr : *found;
}

constexpr auto kFirstType = static_cast<std::uint8_t>(WorkloadSpec::Type::first_described);

const Descriptor* of_type(WorkloadSpec::Type type) {
  const auto number = static_cast<std::size_t>(type);
  RAFT_ASSERT(number < kFirstType + all().size());
  return number < kFirstType ? nullptr : all()[number - kFirstType];
}

WorkloadSpec::Type type_named(std::string_view name) {
  const auto found = std::ranges::find(all(), name, &Descriptor::name);
  RAFT_ASSERT(found != all().end());
  return static_cast<WorkloadSpec::Type>(kFirstType + (found - all().begin()));
}

node::Operation operation_with(node::OpKind kind, std::string key,
                               const node::RequestFields& fields) {
  return {kind, std::move(key), node::text_of(kind, fields), {}};
}

bool draws_percent(double percent, raft::Random& random) {
  return percent > 0 && static_cast<double>(random.below(10'000)) < 100 * percent;
}

bool draws_read(const Mix& mix, raft::Random& random) {
  return random.below(mix.read + mix.put) < mix.read;
}

node::ReplyFields reply_of(const evidence::Operation& end) {
  if (end.phase != evidence::Operation::Phase::ok || node::is_of_register(end.op)) return {};
  auto fields = node::reply_fields(end.op, end.value);
  return fields ? *std::move(fields) : node::ReplyFields{};
}

std::optional<replay::RequestClass> class_of(const node::Operation& operation) {
  for (const Descriptor* workload : all()) {
    const auto own = std::ranges::find(workload->classes, operation.kind, &OperationClass::kind);
    if (own == workload->classes.end()) continue;
    if (own->name.empty()) return std::nullopt;
    return {{own->name, own->noun, own->reads, operation.key}};
  }
  return replay::read_or_write(operation);
}

std::vector<std::string_view> class_names() {
  std::vector<std::string_view> all_names{replay::kOperations.name, replay::kWrites.name,
                                          replay::kReads.name};
  for (const Descriptor* workload : all()) {
    for (const OperationClass& own : workload->classes)
      if (!own.name.empty()) all_names.push_back(own.name);
  }
  return all_names;
}

}  // namespace workloads
