// SPDX-License-Identifier: Apache-2.0
// Generates the client operations of the workloads other than registers. A generator checks
// nothing: checks/workloads/ does that from the history.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/requests.h"
#include "orchestrator/run/clients/client.h"
#include "orchestrator/scenario/scenario.h"

namespace run {

class OperationGenerator {
 public:
  struct Call {
    node::Operation operation;
    Conduct conduct{};
  };
  // Stands for the client of the finish, where others have their position in the workload.
  static constexpr std::size_t kFinalClient = SIZE_MAX;

  OperationGenerator() = default;
  OperationGenerator(const OperationGenerator&) = delete;
  OperationGenerator& operator=(const OperationGenerator&) = delete;
  virtual ~OperationGenerator() = default;

  // `id` is unique in the run: "c3.17".
  virtual Call next(std::size_t client, const std::string& id, raft::Random& random) = 0;
  virtual void on_end(std::size_t /*client*/, const node::Operation& /*operation*/,
                      const evidence::Operation& /*end*/) {}

  // After the faults, the finish sends these one after the other, until there is none.
  virtual std::optional<node::Operation> next_final(const std::string& /*id*/) {
    return std::nullopt;
  }
  // Whether the client goes on during the finish, because something is still owed to it.
  virtual bool waits_at_finish(std::size_t /*client*/) const { return false; }
  // Together they read all that the clients may have written.
  virtual std::vector<node::Operation> reads_of_all() const { return {}; }
};

// Null for a workload of registers.
std::unique_ptr<OperationGenerator> generator_for(const scenario::WorkloadSpec& spec,
                                                  unsigned nodes);

std::unique_ptr<OperationGenerator> make_set_generator(const scenario::WorkloadSpec& spec);
std::unique_ptr<OperationGenerator> make_transaction_generator(const scenario::WorkloadSpec& spec);
std::unique_ptr<OperationGenerator> make_lock_generator(const scenario::WorkloadSpec& spec);
std::unique_ptr<OperationGenerator> make_watch_generator(const scenario::WorkloadSpec& spec,
                                                         unsigned nodes);

node::Operation operation_with(node::OpKind kind, std::string key,
                               const node::RequestFields& fields = {});
// True with the probability of a read in the mix.
bool draws_read(const scenario::Mix& mix, raft::Random& random);
// The fields of a success. Empty ones for any other outcome.
node::ReplyFields reply_of(const evidence::Operation& end);

}  // namespace run
