// SPDX-License-Identifier: Apache-2.0
// The traits of all faults that are aimed at nodes, by their names. proxy/faults.h has the others.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "node/protocol/protocol.h"
#include "proxy/wire/fault_traits.h"

namespace node {

// The host of a server carries it out, at the command ResetConnections.
struct ConnectionReset {
  static constexpr std::string_view kName = "reset";
  static constexpr squall::FaultTraits kTraits{squall::ActsOn::connections,
                                               squall::Lasts::no_time,
                                               squall::NodeImpact::none,
                                               squall::FaultNeed::own_network,
                                               {"reset the connections of {}", "target: $victim"}};
};

// A kill, terminate or pause of one process of a server. The node stays up, so the evidence has
// these under names of their own, as faults that last until the process serves again.
struct FaultOfOneProcess {
  std::string_view step;  // the fault in the scenario
  std::string_view name;  // in the evidence
  ProcessState state;

  static constexpr squall::FaultTraits kTraits{squall::ActsOn::process,
                                               squall::Lasts::until_exit,
                                               squall::NodeImpact::stopped,
                                               squall::FaultNeed::nothing,
                                               {}};
};
inline constexpr std::array kFaultsOfOneProcess{
    FaultOfOneProcess{"pause", "pause_process", ProcessState::paused},
    FaultOfOneProcess{"terminate", "terminate_process", ProcessState::terminated},
    FaultOfOneProcess{"kill", "kill_process", ProcessState::killed},
};
// By either of its names; null if there is none.
const FaultOfOneProcess* fault_of_one_process(std::string_view name);

std::optional<squall::FaultTraits> traits_of_node_fault(std::string_view name);

}  // namespace node
