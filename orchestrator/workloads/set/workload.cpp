// SPDX-License-Identifier: Apache-2.0
// Clients add unique elements to sets. Nothing overwrites an element, so each loss stays visible.
//
// Example: c1 adds a, and c2 adds b. Once both are acknowledged, a final read must return {a, b}.
#include "orchestrator/workloads/workload.h"

#include "orchestrator/workloads/growing_keys.h"
#include "orchestrator/workloads/shipped.h"

namespace workloads {
namespace {

constexpr std::size_t kMaxSetSize = 250;

class SetGenerator final : public OperationGenerator {
 public:
  SetGenerator(const WorkloadSpec& spec, unsigned /*nodes*/)
      : mix_(spec.mix), keys_('s', spec.keys, kMaxSetSize) {}

  Call next(std::size_t, const std::string& id, raft::Random& random) override {
    if (draws_read(mix_, random))
      return {operation_with(node::OpKind::read_set, keys_.draw_to_read(random))};
    return {operation_with(node::OpKind::add, keys_.draw_to_write(random), {.element = id})};
  }

  std::vector<node::Operation> reads_of_all() const override {
    std::vector<node::Operation> reads;
    for (const std::string& key : keys_.written())
      reads.push_back(operation_with(node::OpKind::read_set, key));
    return reads;
  }

 private:
  Mix mix_;
  GrowingKeys keys_;
};

}  // namespace

const Implementation kSet{"set", make<SetGenerator>, decide_set};

}  // namespace workloads
