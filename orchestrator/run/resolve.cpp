// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/resolve.h"

#include <algorithm>

#include "orchestrator/run/faults/partitions.h"

namespace run {
namespace {

// For each node the voter `number` places after it, wrapping around: with voters n1 to n5, two
// after n4 is n1.
Nodes after(Nodes nodes, unsigned number, const Nodes& voters) {
  for (raft::NodeId& node : nodes) {
    const auto next = std::upper_bound(voters.begin(), voters.end(), node);
    const auto place = static_cast<std::size_t>(next - voters.begin()) + number - 1;
    node = voters[place % voters.size()];
  }
  return nodes;
}

Nodes followers(const ClusterView& view) {
  const std::optional<raft::NodeId> leader = view.presumed_leader();
  if (!leader) return {};
  Nodes nodes = view.connected(view.configuration().voters);
  std::erase(nodes, *leader);
  return nodes;
}

Nodes old_leader(const ClusterView& view) {
  for (auto term = view.leaders().rbegin(); term != view.leaders().rend(); ++term) {
    if (term->second != view.leader()) return {term->second};
  }
  return {};
}

// By the latest reports. Of equally long logs, that with the lowest term comes first.
Nodes chosen_by_log(scenario::Target::Kind kind, const ClusterView& view) {
  using Kind = scenario::Target::Kind;
  Nodes nodes = view.configuration().voters;
  std::erase_if(nodes, [&](raft::NodeId node) { return !view.at(node).status; });
  if (nodes.empty()) return {};
  return {std::ranges::min(nodes, {}, [&](raft::NodeId node) {
    const node::Status& status = *view.at(node).status;
    const auto length = static_cast<std::int64_t>(status.log_index.value);
    const auto term = static_cast<std::int64_t>(status.log_term.value_or(raft::Term{}).value);
    if (kind == Kind::oldest_log) return std::pair(term, -length);
    return std::pair(kind == Kind::longest_log ? -length : length, term);
  })};
}

template <class Predicate>
Nodes those_of(const Nodes& nodes, Predicate&& holds) {
  Nodes chosen;
  for (const raft::NodeId node : nodes) {
    if (holds(node)) chosen.push_back(node);
  }
  return chosen;
}

Nodes resolve_unordered(const scenario::Target& target, const ClusterView& view,
                        const Remembered& remembered, raft::Random& random) {
  const Nodes& voters = view.configuration().voters;
  switch (target.kind) {
    case scenario::Target::Kind::nodes:
      return target.nodes;
    case scenario::Target::Kind::leader: {
      const auto leader = view.presumed_leader();
      return leader ? Nodes{*leader} : Nodes{};
    }
    case scenario::Target::Kind::leader_of: {
      const auto leader = view.groups().leader_of(target.id, view.connected());
      return leader ? Nodes{*leader} : Nodes{};
    }
    case scenario::Target::Kind::leader_plus: {
      const auto leader = view.presumed_leader();
      return leader ? after({*leader}, target.number, voters) : Nodes{};
    }
    case scenario::Target::Kind::follower:
      return drawn(followers(view), 1, random);
    case scenario::Target::Kind::followers:
      return followers(view);
    case scenario::Target::Kind::one:
      return drawn(view.configuration().members(), 1, random);
    case scenario::Target::Kind::random: {
      const Nodes members = view.configuration().members();
      Nodes nodes;
      for (unsigned i = 0; i < target.number; ++i)
        nodes.push_back(members[random.below(members.size())]);
      return nodes;
    }
    case scenario::Target::Kind::majority:
      return drawn(voters, voters.size() / 2 + 1, random);
    case scenario::Target::Kind::minority:
      return drawn(voters, (voters.size() - 1) / 2, random);
    case scenario::Target::Kind::all:
      return view.all();
    case scenario::Target::Kind::old_leader:
      return old_leader(view);
    case scenario::Target::Kind::up:
      return those_of(view.all(), [&](raft::NodeId node) { return view.is_running(node); });
    case scenario::Target::Kind::down:
      return those_of(view.all(), [&](raft::NodeId node) { return !view.is_running(node); });
    case scenario::Target::Kind::connected:
      return view.connected();
    case scenario::Target::Kind::isolated:
      return those_of(view.all(), [&](raft::NodeId node) { return view.is_isolated(node); });
    case scenario::Target::Kind::longest_log:
    case scenario::Target::Kind::shortest_log:
    case scenario::Target::Kind::oldest_log:
      return chosen_by_log(target.kind, view);
    case scenario::Target::Kind::some:
      return those_of(view.configuration().members(),
                      [&](raft::NodeId) { return random.below(2) == 0; });
    case scenario::Target::Kind::list: {
      Nodes nodes;
      for (const scenario::Target& part : target.parts) {
        for (const raft::NodeId node : resolve(part, view, remembered, random))
          nodes.push_back(node);
      }
      return nodes;
    }
    case scenario::Target::Kind::difference: {
      const Nodes whole = resolve(target.parts[0], view, remembered, random);
      const Nodes except = resolve(target.parts[1], view, remembered, random);
      return those_of(whole, [&](raft::NodeId node) { return !contains(except, node); });
    }
    case scenario::Target::Kind::clients:
      return {raft::NodeId{static_cast<std::uint64_t>(proxy::kClients)}};
    case scenario::Target::Kind::remembered: {
      const auto found = remembered.find(target.id);
      if (found == remembered.end()) return {};
      return target.number == 0 ? found->second : after(found->second, target.number, voters);
    }
  }
  return {};
}

}  // namespace

bool needs_leader(const scenario::Target& target) {
  return target.kind == scenario::Target::Kind::leader ||
         target.kind == scenario::Target::Kind::leader_plus ||
         target.kind == scenario::Target::Kind::follower ||
         target.kind == scenario::Target::Kind::followers ||
         std::any_of(target.parts.begin(), target.parts.end(), needs_leader);
}

bool lacks_group_leader(const scenario::Target& target, const ClusterView& view) {
  if (target.kind == scenario::Target::Kind::leader_of)
    return !view.groups().leader_of(target.id, view.connected());
  return std::ranges::any_of(target.parts, [&view](const scenario::Target& part) {
    return lacks_group_leader(part, view);
  });
}

Nodes resolve(const scenario::Target& target, const ClusterView& view, const Remembered& remembered,
              raft::Random& random) {
  Nodes nodes = resolve_unordered(target, view, remembered, random);
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

}  // namespace run
