// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/generators/operation_generator.h"

#include <utility>

namespace run {

std::unique_ptr<OperationGenerator> generator_for(const scenario::WorkloadSpec& spec,
                                                  unsigned nodes) {
  switch (spec.type) {
    case scenario::WorkloadSpec::Type::set:
      return make_set_generator(spec);
    case scenario::WorkloadSpec::Type::transactions:
      return make_transaction_generator(spec);
    case scenario::WorkloadSpec::Type::locks:
      return make_lock_generator(spec);
    case scenario::WorkloadSpec::Type::watch:
      return make_watch_generator(spec, nodes);
    default:
      return nullptr;
  }
}

node::Operation operation_with(node::OpKind kind, std::string key,
                               const node::RequestFields& fields) {
  return {kind, std::move(key), node::text_of(kind, fields), {}};
}

bool draws_read(const scenario::Mix& mix, raft::Random& random) {
  return random.below(mix.read + mix.put) < mix.read;
}

node::ReplyFields reply_of(const evidence::Operation& end) {
  if (end.phase != evidence::Operation::Phase::ok || node::is_of_register(end.op)) return {};
  auto fields = node::reply_fields(end.op, end.value);
  return fields ? *std::move(fields) : node::ReplyFields{};
}

}  // namespace run
