// SPDX-License-Identifier: Apache-2.0
// What the programs of a run have reported about their own lack of progress.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace report {

// Lines of source, such as "raft.go:158", or the lines of a report that names none. Sorted.
using Waits = std::vector<std::string>;
Waits waits_in(const std::string& report);

struct StuckNodes final : evidence::Observer {
  void on_node(const evidence::NodeEvent& event) override;
  std::vector<Waits> waits() const;  // of each node that is stuck

  std::map<raft::NodeId, std::string> reports;
  std::set<std::string> notes;
};

// The last report `stuck` of each node that has not retracted it, and each different report `note`,
// as lines for the terminal.
std::string stuck_nodes_text(const std::filesystem::path& folder);

}  // namespace report
