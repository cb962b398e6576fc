// SPDX-License-Identifier: Apache-2.0
// What the scenario language, kind files, the soak, `kinds --verify` and the reports know of each
// workload beyond registers. Its generator and its check are in orchestrator/workloads/.
#pragma once

#include <span>
#include <vector>

#include "node/protocol/requests.h"
#include "orchestrator/catalog/workload_spec.h"

namespace workloads {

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
  bool cites_final_reads = false;              // so only the first line of a violation dates it
  bool has_isolation_levels = false;           // `check-history --consistency` may choose another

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

// The classes that each workload has, and then those of the descriptors.
inline constexpr std::array<std::string_view, 3> kUsualClasses{"operations", "writes", "reads"};
std::vector<std::string_view> class_names();

}  // namespace workloads
