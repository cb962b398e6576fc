// SPDX-License-Identifier: Apache-2.0
// Faults that end the processes of nodes. One row of kProcessFaults defines a fault for the
// scenario language, the interpreter, the evidence and the checks.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "proxy/wire/fault_traits.h"

namespace node {

// The ways to end one process. Cluster::end() carries them out.
enum class ProcessEnd : std::uint8_t {
  killed,      // SIGKILL
  terminated,  // SIGTERM: the node completes its writes and exits
  wiped,       // SIGKILL, and the next process finds an empty disk
  power_lost,  // SIGKILL, and the disk carries out its PowerLoss (node/disk/faults.h)
  damaged,     // SIGKILL, and the disk carries out its CorruptFile
};
constexpr std::array<std::string_view, 5> words_of(ProcessEnd) {
  return {"killed", "terminated", "wiped", "power_lost", "damaged"};
}
// Such an end also concerns a node that is down.
constexpr bool changes_disk(ProcessEnd how) {
  return how != ProcessEnd::killed && how != ProcessEnd::terminated;
}

// No default: the compiler then asks for the answer to a new way.
constexpr bool needs_disk_model(ProcessEnd how) {
  switch (how) {
    case ProcessEnd::killed:
    case ProcessEnd::terminated:
    case ProcessEnd::wiped:
      return false;
    case ProcessEnd::power_lost:
    case ProcessEnd::damaged:
      break;
  }
  return true;
}

struct ProcessFault {
  enum class Nodes : std::uint8_t {
    target,      // the nodes of `target`, at the same time
    all,         // all nodes at the same time
    one_by_one,  // the nodes of `target`, or all; each when the one before is ready again
  };
  std::string_view name;  // in scenarios and evidence
  squall::FaultWords words;
  ProcessEnd end = ProcessEnd::killed;
  Nodes nodes = Nodes::target;
  bool restarts = false;  // the step starts the nodes again, and waits until they are ready

  constexpr squall::FaultTraits traits() const {
    const bool needs_model = needs_disk_model(end);
    return {
        needs_model ? squall::ActsOn::disk : squall::ActsOn::process, squall::Lasts::no_time,
        nodes == Nodes::one_by_one ? squall::NodeImpact::ended_in_turn : squall::NodeImpact::ended,
        needs_model ? squall::FaultNeed::own_disk : squall::FaultNeed::persistence, words};
  }
  friend bool operator==(const ProcessFault&, const ProcessFault&) = default;
};

inline constexpr std::array kProcessFaults = {
    ProcessFault{
        "kill", {"kill {} with SIGKILL", "target: $victim, with: $restarted"}, ProcessEnd::killed},
    ProcessFault{"terminate",
                 {"stop {} with SIGTERM", "target: $victim, with: $restarted"},
                 ProcessEnd::terminated},
    ProcessFault{
        "wipe",
        {"kill {} with SIGKILL, and delete the data folder", "target: n3, restart_after: 0ms"},
        ProcessEnd::wiped},
    ProcessFault{"power_loss",
                 {"cut the power of {} (writes without an fsync may be lost)",
                  "target: $victim, with: $restarted"},
                 ProcessEnd::power_lost},
    ProcessFault{"corrupt_file",
                 {"kill {}, and damage one data file",
                  "target: n3, part: body, restart_after: 0ms, "
                  "only_if: {count: {of: followers, at_least: 2}}"},
                 ProcessEnd::damaged},
    ProcessFault{"blackout",
                 {"kill all nodes with SIGKILL", "with: $restarted"},
                 ProcessEnd::killed,
                 ProcessFault::Nodes::all},
    ProcessFault{"restart_all",
                 {"stop all nodes with SIGTERM, and start them again", ""},
                 ProcessEnd::terminated,
                 ProcessFault::Nodes::all,
                 true},
    ProcessFault{"rolling_restart",
                 {"restart {}, one by one", "with: $restarted"},
                 ProcessEnd::terminated,
                 ProcessFault::Nodes::one_by_one,
                 true},
};

// Null if no fault of processes has this name.
constexpr const ProcessFault* process_fault(std::string_view name) {
  const auto* found = std::find_if(kProcessFaults.begin(), kProcessFaults.end(),
                                   [name](const ProcessFault& one) { return one.name == name; });
  return found == kProcessFaults.end() ? nullptr : found;
}

}  // namespace node
