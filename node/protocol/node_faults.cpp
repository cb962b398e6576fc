// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/node_faults.h"

#include "node/protocol/machine_faults.h"
#include "node/protocol/process_faults.h"

namespace node {

const FaultOfOneProcess* fault_of_one_process(std::string_view name) {
  for (const FaultOfOneProcess& fault : kFaultsOfOneProcess) {
    if (fault.step == name || fault.name == name) return &fault;
  }
  return nullptr;
}

std::optional<squall::FaultTraits> traits_of_node_fault(std::string_view name) {
  if (name == ConnectionReset::kName) return ConnectionReset::kTraits;
  if (const ProcessFault* row = process_fault(name)) return row->traits();
  if (const auto* one = fault_of_one_process(name); one != nullptr && one->name == name)
    return FaultOfOneProcess::kTraits;
  return squall::traits_among(MachineFault(), name);
}

}  // namespace node
