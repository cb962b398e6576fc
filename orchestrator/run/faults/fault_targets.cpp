// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/fault_targets.h"

#include "orchestrator/run/faults/partitions.h"

namespace run {

std::vector<const scenario::Target*> fault_targets(const scenario::FaultStep& step) {
  std::vector<const scenario::Target*> targets;
  const auto add = [&](const std::optional<scenario::Target>& target) {
    if (target) targets.push_back(&*target);
  };
  if (const auto* partition = std::get_if<scenario::PartitionFault>(&step.fault)) {
    targets = targets_of(*partition);
  } else if (const auto* swizzle = std::get_if<scenario::SwizzleFault>(&step.fault)) {
    add(swizzle->target);
  } else if (const auto* link = std::get_if<scenario::LinkFault>(&step.fault)) {
    add(link->link.src);
    add(link->link.dst);
  } else {
    std::visit(
        [&](const auto& fault) {
          if constexpr (requires { fault.target.kind; }) targets.push_back(&fault.target);
        },
        step.fault);
  }
  if (const auto* kill = std::get_if<scenario::KillFault>(&step.fault)) add(kill->by);
  return targets;
}

}  // namespace run
