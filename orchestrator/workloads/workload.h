// SPDX-License-Identifier: Apache-2.0
// A workload beyond registers is one descriptor, in a folder with its generator and its check.
// The scenario language, kind files, the soak, `kinds --verify` and the reports know only this.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/service.h"
#include "orchestrator/workloads/spec.h"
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

// How outages are measured for an operation that is no plain read or write.
struct OperationClass {
  node::OpKind kind{};
  // Each key is a queue, with a class of this name. Empty: the operation shows no service.
  std::string_view name{};
  std::string_view noun{};
  bool reads = false;
};

struct Descriptor {
  std::string_view name;      // of its `type`, and of its check
  std::string_view activity;  // completes "clients that ..."
  Mix mix{50, 50, 0, 0};
  std::array<std::string_view, 4> own_keys{};  // of `workload`; no other type accepts them
  std::string_view why_two_clients{};          // empty if one is enough
  std::unique_ptr<OperationGenerator> (*generator)(const WorkloadSpec&, unsigned nodes) = nullptr;
  Analysis (*check)(const Record&, const checks::Model&) = nullptr;
  bool cites_final_reads = false;     // so only the first line of a violation dates it
  bool has_isolation_levels = false;  // `check-history --consistency` may choose another

  std::span<const OperationClass> classes{};

  // Its step of `kinds --verify`.
  struct Verification {
    std::string_view title;
    std::string_view advice;
    std::string_view steps = "- sleep: 1s";
  } verification{};
};

// The name of all types without a descriptor, in a soak.
inline constexpr std::string_view kRegisters = "register";

std::span<const Descriptor* const> all();
std::vector<std::string_view> names();
std::vector<std::string_view> names_with_registers();
// Both return null for registers.
const Descriptor* named(std::string_view name);
const Descriptor* of_type(WorkloadSpec::Type type);
// Precondition: a descriptor has the name.
WorkloadSpec::Type type_named(std::string_view name);

// Nothing if the operation shows no service.
std::optional<replay::RequestClass> class_of(const node::Operation& operation);
std::vector<std::string_view> class_names();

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
