// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/obliged_quorum.h"

#include <algorithm>
#include <limits>

namespace checks {
namespace {

using Nodes = std::vector<raft::NodeId>;

bool has(const Nodes& nodes, raft::NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

class Search {
 public:
  Search(const replay::Surroundings& now, const replay::ElectionSettings& settings,
         raft::Time since)
      : now_(now),
        settings_(settings),
        since_(since),
        configurations_(now.configurations_after(since)) {}

  Nodes run(const Nodes& excused) const {
    const auto* committed = now_.committed();
    if (committed == nullptr) return {};
    const evidence::Configuration& members = committed->configuration;
    Nodes voters;
    Nodes with_joining;
    for (const raft::NodeId node : now_.network().nodes()) {
      if (!is_steady(node) || has(excused, node)) continue;
      const bool votes = has(members.voters, node) || has(members.old_voters, node);
      if (votes) voters.push_back(node);
      if (votes || is_joining(node)) with_joining.push_back(node);
    }
    const Nodes quorum = among(voters, members);
    return quorum.empty() && with_joining != voters ? among(with_joining, members) : quorum;
  }

 private:
  using Configured = replay::Surroundings::Configured;

  Nodes among(Nodes quorum, const evidence::Configuration& members) const {
    keep_connected(quorum, now_.network(), since_);
    keep_electable(quorum);
    const bool enough = std::ranges::all_of(configurations_, [&](const Configured* configured) {
      return !was_committed(*configured) || is_quorum(configured->configuration, quorum);
    });
    const Nodes& all = now_.network().nodes();
    const bool disturbed = std::any_of(all.begin(), all.end(), [&](raft::NodeId node) {
      return !has(quorum, node) && disturbs(node, quorum, members);
    });
    return enough && !disturbed ? quorum : Nodes{};
  }

  // Whether the node's own log has made it a voter all this time, by a change that is not
  // committed. A node that lacks the change may have the newest log and still start no election.
  bool is_joining(raft::NodeId node) const {
    bool known = false;
    for (const Configured* used : configurations_) {
      if (used->by != node) continue;
      if (used->index <= now_.committed()->index || !has(used->configuration.voters, node))
        return false;
      known = true;
    }
    return known;
  }

  bool is_steady(raft::NodeId node) const { return now_.network().steady_since(node) <= since_; }
  bool are_connected(raft::NodeId a, raft::NodeId b) const {
    return now_.network().steady_since(a, b) <= since_;
  }
  static bool was_committed(const Configured& configured) {
    return configured.by == raft::NodeId{};
  }

  // Removes the nodes that can't win an election with the votes of these nodes, because they have
  // appended a later configuration.
  void keep_electable(Nodes& nodes) const {
    raft::Index oldest{std::numeric_limits<std::uint64_t>::max()};
    for (const Configured* configured : configurations_)
      if (was_committed(*configured)) oldest = std::min(oldest, configured->index);
    for (;;) {
      const auto stuck = std::ranges::find_if(configurations_, [&](const Configured* c) {
        return c->index > oldest && has(nodes, c->by) && !is_quorum(c->configuration, nodes);
      });
      if (stuck == configurations_.end()) return;
      std::erase(nodes, (*stuck)->by);
    }
  }

  bool disturbs(raft::NodeId node, const Nodes& quorum,
                const evidence::Configuration& members) const {
    const bool heard = std::any_of(quorum.begin(), quorum.end(), [&](raft::NodeId member) {
      return now_.network().passed_until(node, member) > since_;
    });
    const auto found = now_.servers().find(node);
    if (!heard || found == now_.servers().end()) return false;
    const replay::Surroundings::Server& server = found->second;
    const bool led = server.led_until > since_;
    if (!led && server.campaigned_until <= since_) return false;
    const bool follows = has(members.members(), node) && is_steady(node) &&
                         std::all_of(quorum.begin(), quorum.end(), [&](raft::NodeId member) {
                           return are_connected(node, member);
                         });
    if (follows) return false;
    if (led && !(settings_.check_quorum && is_steady(node))) return true;
    return !settings_.pre_vote && !settings_.leader_stickiness;
  }

  const replay::Surroundings& now_;
  const replay::ElectionSettings& settings_;
  raft::Time since_;
  std::vector<const Configured*> configurations_;  // that have held since then
};

}  // namespace

std::vector<raft::NodeId> obliged_quorum(const replay::Surroundings& now,
                                         const replay::ElectionSettings& settings, raft::Time since,
                                         const std::vector<raft::NodeId>& excused) {
  return Search(now, settings, since).run(excused);
}

void keep_connected(Nodes& nodes, const replay::Connectivity& network, raft::Time since) {
  const auto are_connected = [&](raft::NodeId a, raft::NodeId b) {
    return network.steady_since(a, b) <= since;
  };
  std::vector<std::size_t> lacks(nodes.size());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      if (are_connected(nodes[i], nodes[j])) continue;
      ++lacks[i];
      ++lacks[j];
    }
  }
  while (!nodes.empty()) {
    const auto worst = std::max_element(lacks.begin(), lacks.end());
    if (*worst == 0) return;
    const auto at = nodes.begin() + (worst - lacks.begin());
    const raft::NodeId removed = *at;
    nodes.erase(at);
    lacks.erase(worst);
    for (std::size_t i = 0; i < nodes.size(); ++i)
      if (!are_connected(nodes[i], removed)) --lacks[i];
  }
}

}  // namespace checks
