// SPDX-License-Identifier: Apache-2.0
// A workload beyond registers has a descriptor in the catalog, and a folder here with its
// generator, its check and its picture.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/protocol/requests.h"
#include "orchestrator/catalog/workloads.h"
#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/service.h"
#include "raft/random.h"

namespace checks {
struct Model;
}  // namespace checks

namespace workloads {

struct Analysis;
struct Record;

// It judges nothing: the check does that from the history.
class OperationGenerator {
 public:
  struct Call {
    node::Operation operation;
    raft::NodeId pinned_to{};  // if set, the request goes to this node, once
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
  // Of the latest of these: the node to which it is pinned, and the pause after it.
  virtual raft::NodeId final_node() const { return {}; }
  virtual raft::Duration final_pause() const { return {}; }
  // The period of the slowest timer that the final requests wait for, if there is one.
  virtual std::optional<raft::Duration> final_timer() const { return std::nullopt; }
  // Whether they also wait for parts of the system that the probe has not shown to be healthy.
  virtual bool awaits_recovery() const { return false; }
  // Whether the client goes on during the finish, because something is still owed to it.
  virtual bool waits_at_finish(std::size_t /*client*/) const { return false; }
  // Together they read all that the clients may have written.
  virtual std::vector<node::Operation> reads_of_all() const { return {}; }
};

struct Implementation {
  std::string_view name;  // of its descriptor
  std::unique_ptr<OperationGenerator> (*generator)(const WorkloadSpec&, unsigned nodes) = nullptr;
  Analysis (*check)(const Record&, const checks::Model&) = nullptr;
};
const Implementation& implementation_of(const Descriptor& workload);

// Nothing if the operation shows no service.
std::optional<replay::RequestClass> class_of(const node::Operation& operation);

template <class Generator>
std::unique_ptr<OperationGenerator> make(const WorkloadSpec& spec, unsigned nodes) {
  return std::make_unique<Generator>(spec, nodes);
}

node::Operation operation_with(node::OpKind kind, std::string key,
                               const node::RequestFields& fields = {});
// It takes no random number for 0, so that a workload without the key keeps its operations.
bool draws_percent(double percent, raft::Random& random);
// True with the probability of a read in the mix.
bool draws_read(const Mix& mix, raft::Random& random);
// The fields of a success. Empty ones for any other outcome.
node::ReplyFields reply_of(const evidence::Operation& end);

}  // namespace workloads
