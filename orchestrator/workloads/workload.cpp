// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/workload.h"

#include <algorithm>
#include <utility>

#include "orchestrator/workloads/shipped.h"
#include "raft/assert.h"

namespace workloads {

const Implementation& implementation_of(const Descriptor& workload) {
  static constexpr std::array kAll{&kSet, &kTransactions, &kLocks, &kWatch, &kQueue};
  const auto found = std::ranges::find(kAll, workload.name, &Implementation::name);
  RAFT_ASSERT(found != kAll.end());
  return **found;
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

}  // namespace workloads
