// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/guilty_node.h"

#include "orchestrator/evidence/look_up.h"

namespace checks {

raft::NodeId guilty_node(const std::filesystem::path& folder, const CheckResult& failed) {
  for (const evidence::Where line : failed.lines) {
    const raft::NodeId node = evidence::node_of_line(folder, line);
    if (node != raft::NodeId{}) return node;
    // Only the first line is wrong for sure. The later ones may show a correct node.
    if (!failed.involved.empty()) break;
  }
  return failed.involved.empty() ? raft::NodeId{} : failed.involved.front().node;
}

}  // namespace checks
