// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/clients/node_exits.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "proxy/wire/seconds.h"

namespace checks::from_clients {
namespace {

std::string_view verb_of(node::ProcessEnd how) {
  switch (how) {
    case node::ProcessEnd::killed:
      return "got SIGKILL";
    case node::ProcessEnd::terminated:
      return "got SIGTERM";
    case node::ProcessEnd::wiped:
      return "got an empty disk";
    case node::ProcessEnd::power_lost:
      return "had a power loss";
    case node::ProcessEnd::damaged:
      return "got a damaged file";
  }
  return {};
}

}  // namespace

void NodeExits::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail)) {
    start_ = event.at;
    nodes_ = started->nodes;
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    ends_.push_back({killed->node, killed->how, event.where, event.at});
  } else if (const auto* ready = std::get_if<evidence::NodeReady>(&event.detail)) {
    for (End& end : ends_) {
      if (end.node == ready->node) end.ready_again = std::min(end.ready_again, event.at);
    }
  }
}

std::optional<NodeExits::Cause> NodeExits::cause_in(const Span& span) const {
  std::vector<End> between;
  // An in-flight reply arrives after its node has exited, but before it restarts.
  std::ranges::copy_if(ends_, std::back_inserter(between), [&](const End& end) {
    return end.at >= span.invoked && end.ready_again > span.known && end.at <= span.missed;
  });
  if (between.empty()) return std::nullopt;
  const auto spares_disk = [](const End& end) { return !node::changes_disk(end.how); };
  if (!std::ranges::all_of(between, spares_disk)) std::erase_if(between, spares_disk);
  const End& first = between.front();
  std::vector<raft::NodeId> together;
  std::set<raft::NodeId> hit;
  for (const End& end : between) {
    if (end.at == first.at && end.how == first.how) together.push_back(end.node);
    hit.insert(end.node);
  }
  return Cause{fmt::format("{} {} at {:.3f} s", evidence::names_of_nodes(together),
                           verb_of(first.how), squall::in_seconds(first.at - start_)),
               first.where, !spares_disk(first) && 2 * hit.size() > nodes_};
}

}  // namespace checks::from_clients
