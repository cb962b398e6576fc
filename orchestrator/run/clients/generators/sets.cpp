// SPDX-License-Identifier: Apache-2.0
// Clients add unique elements to sets. Nothing overwrites an element, so each loss stays visible.
#include "orchestrator/run/clients/generators/growing_keys.h"
#include "orchestrator/run/clients/generators/operation_generator.h"

namespace run {
namespace {

constexpr std::size_t kMaxSetSize = 250;

class SetGenerator final : public OperationGenerator {
 public:
  explicit SetGenerator(const scenario::WorkloadSpec& spec)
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
  scenario::Mix mix_;
  GrowingKeys keys_;
};

}  // namespace

std::unique_ptr<OperationGenerator> make_set_generator(const scenario::WorkloadSpec& spec) {
  return std::make_unique<SetGenerator>(spec);
}

}  // namespace run
