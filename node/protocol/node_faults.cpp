// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/node_faults.h"

#include "node/protocol/machine_faults.h"
#include "node/protocol/process_faults.h"

namespace node {

std::optional<squall::FaultTraits> traits_of_node_fault(std::string_view name) {
  if (name == ConnectionReset::kName) return ConnectionReset::kTraits;
  if (const ProcessFault* row = process_fault(name)) return row->traits();
  return squall::traits_among(MachineFault(), name);
}

}  // namespace node
