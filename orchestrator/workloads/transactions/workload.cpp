// SPDX-License-Identifier: Apache-2.0
// Transactions that read lists and append unique elements to them. The history names a transaction
// by the key of its first step.
//
// Example: [read x, append b to y]. A later read of y as [a, b] reveals the order of the appends.
#include "orchestrator/workloads/workload.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/workloads/growing_keys.h"
#include "orchestrator/workloads/shipped.h"

namespace workloads {
namespace {

constexpr std::size_t kMaxListLength = 32;
constexpr std::size_t kMaxTransactionSteps = 4;

node::Operation transaction_of(const std::vector<node::TxnStep>& steps) {
  return operation_with(node::OpKind::txn, steps.front().key, {.txn = steps});
}

class TransactionGenerator final : public OperationGenerator {
 public:
  TransactionGenerator(const WorkloadSpec& spec, unsigned /*nodes*/)
      : mix_(spec.mix), keys_('t', spec.keys, kMaxListLength) {}

  Call next(std::size_t, const std::string& id, raft::Random& random) override {
    std::vector<node::TxnStep> steps;
    const std::uint64_t count = random.between(1, kMaxTransactionSteps);
    for (std::uint64_t number = 1; number <= count; ++number) {
      if (draws_read(mix_, random)) {
        steps.push_back({false, keys_.draw_to_read(random)});
      } else {
        steps.push_back({true, keys_.draw_to_write(random), fmt::format("{}.{}", id, number)});
      }
    }
    return {transaction_of(steps)};
  }

  std::vector<node::Operation> reads_of_all() const override {
    std::vector<node::Operation> reads;
    std::vector<node::TxnStep> steps;
    const std::vector<std::string> keys = keys_.written();
    for (const std::string& key : keys) {
      steps.push_back({false, key});
      if (steps.size() < kMaxTransactionSteps && key != keys.back()) continue;
      reads.push_back(transaction_of(steps));
      steps.clear();
    }
    return reads;
  }

 private:
  Mix mix_;
  GrowingKeys keys_;
};

}  // namespace

const Implementation kTransactions{"transactions", make<TransactionGenerator>, decide_transactions};

}  // namespace workloads
