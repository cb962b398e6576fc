// SPDX-License-Identifier: Apache-2.0
// The traits of all faults that are aimed at nodes, by their names. proxy/faults.h has the others.
#pragma once

#include <optional>
#include <string_view>

#include "proxy/wire/fault_traits.h"

namespace node {

// The host of a server carries it out, at the command ResetConnections.
struct ConnectionReset {
  static constexpr std::string_view kName = "reset";
  static constexpr squall::FaultTraits kTraits{squall::ActsOn::connections, squall::Lasts::no_time,
                                               squall::NodeImpact::none,
                                               squall::FaultNeed::own_network};
};

std::optional<squall::FaultTraits> traits_of_node_fault(std::string_view name);

}  // namespace node
