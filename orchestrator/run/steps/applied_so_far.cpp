// SPDX-License-Identifier: Apache-2.0
#include <functional>
#include <map>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {

std::string applied_so_far(RunContext& context) {
  if (!scenario::offers(context.scenario(), scenario::can::kApplied)) return {};
  const ClusterView& view = context.view();
  std::map<raft::Index, std::vector<raft::NodeId>, std::greater<>> by_index;
  std::vector<raft::NodeId> absent;
  for (const raft::NodeId node : view.all()) {
    by_index[view.at(node).applied].push_back(node);
    if (!view.is_connected(node)) absent.push_back(node);
  }
  std::vector<std::string> groups;
  groups.reserve(by_index.size());
  for (const auto& [index, nodes] : by_index)
    groups.push_back(fmt::format("{} on {}", index.value, describe(nodes)));
  std::string text = fmt::format("; highest applied index: {}", fmt::join(groups, ", "));
  if (absent.empty()) return text;
  return fmt::format("{}; {} {} not connected", text, describe(absent),
                     absent.size() == 1 ? "is" : "are");
}

}  // namespace run
