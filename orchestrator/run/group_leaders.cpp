// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/group_leaders.h"

#include <algorithm>

#include <fnmatch.h>

#include "node/protocol/wire_message.h"

namespace run {

void GroupLeaders::on_status(const node::Status& polled) {
  if (polled.leads || led_by_.contains(polled.node))
    led_by_[polled.node] = polled.leads.value_or(std::vector<std::string>{});
}

void GroupLeaders::on_message(raft::NodeId node, const node::WireSeen& seen) {
  const bool is_of_leader =
      seen.is_sent && seen.type == static_cast<std::uint8_t>(node::WireType::append_entries);
  if (seen.group.empty() || !is_of_leader) return;
  Reign& reign = on_wire_[seen.group];
  if (seen.term >= reign.term) reign = {seen.term, node};
}

void GroupLeaders::on_exited(raft::NodeId node) {
  if (led_by_.contains(node)) led_by_[node].clear();
  for (auto& [group, reign] : on_wire_)
    if (reign.leader == node) reign.leader = {};
}

std::optional<raft::NodeId> GroupLeaders::leader_of(const std::string& pattern,
                                                    const std::vector<raft::NodeId>& among) const {
  const auto matches = [&pattern](const std::string& name) {
    return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
  };
  const auto leads_one = [&](raft::NodeId node) {
    return (led_by_.contains(node) && std::ranges::any_of(led_by_.at(node), matches)) ||
           std::ranges::any_of(on_wire_, [&](const auto& group) {
             return group.second.leader == node && matches(group.first);
           });
  };
  if (std::ranges::count_if(among, leads_one) != 1) return std::nullopt;
  return *std::ranges::find_if(among, leads_one);
}

}  // namespace run
