// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/obligations.h"

#include <algorithm>
#include <map>
#include <set>

#include "orchestrator/checks/liveness/obliged_quorum.h"
#include "orchestrator/checks/liveness/voters.h"
#include "raft/assert.h"

namespace checks {
namespace {

// The state of the cluster, moved forward in time.
class Health {
 public:
  using Incidents = replay::Incidents;
  using NodeList = std::vector<raft::NodeId>;

  explicit Health(const replay::Replay& run)
      : run_(run),
        incidents_(run.incidents()),
        changes_(run.course().changes()),
        harmless_delay_(incidents_.circumstances().own_election_timeout.count() > 0
                            ? incidents_.circumstances().own_election_timeout / 20
                            : std::min(run.course().settings().shortest_timeout,
                                       incidents_.election_timeout()) /
                                  10),
        network_(harmless_delay_) {
    for (const Incidents::Fault& fault : incidents_.faults()) {
      if (fault.is_maintenance && !fault.hits_one_process &&
          fault.to - fault.from < incidents_.election_timeout())
        instant_actions_.insert(fault.where.line);
    }
    std::ranges::copy_if(incidents_.outages(), std::back_inserter(disk_errors_),
                         [](const Incidents::Outage& outage) { return !outage.process_ended; });
  }

  // The times at which the healthy nodes may change.
  std::set<raft::Time> moments() const {
    std::set<raft::Time> all;
    for (const replay::Change* change : changes_)
      all.insert(change->at);
    for (const Incidents::Outage& error : disk_errors_)
      all.insert(error.from);
    for (const auto& list : incidents_.member_lists())
      all.insert(list.at);
    for (const auto& notice : incidents_.notices())
      all.insert(notice.at);
    return all;
  }

  // Returns whether connections were reset, which starts the grace period anew.
  bool advance_to(raft::Time now) {
    RAFT_ASSERT(now >= now_);
    now_ = now;
    was_reset_ = false;
    for (; next_change_ < changes_.size() && changes_[next_change_]->at <= now; ++next_change_) {
      if (const auto* fault =
              std::get_if<const evidence::FaultEvent*>(&changes_[next_change_]->detail))
        on_fault(**fault);
    }
    const auto& lists = incidents_.member_lists();
    for (; next_list_ < lists.size() && lists[next_list_].at <= now; ++next_list_)
      voters_.on_named(lists[next_list_].node, lists[next_list_].detail);
    const auto& notices = incidents_.notices();
    for (; next_notice_ < notices.size() && notices[next_notice_].at <= now; ++next_notice_) {
      const auto& notice = notices[next_notice_];
      if (notice.detail == node::Notice::stuck_starting) stuck_.insert(notice.node);
      if (notice.detail == node::Notice::ready_at_last) stuck_.erase(notice.node);
      if (notice.detail == node::Notice::waits_to_join) without_server_.insert(notice.node);
      if (notice.detail == node::Notice::emptied_disk) without_server_.erase(notice.node);
    }
    return was_reset_;
  }

  // Empty if nobody owes service.
  NodeList obliged() const {
    if (!beyond_nodes_.empty()) return {};
    NodeList healthy = network_.nodes();
    std::erase_if(healthy,
                  [this](raft::NodeId node) { return !is_steady(node) || has_given_up(node); });
    // Delayed messages may still be in flight between these. settled_at() allows for them.
    keep_connected(healthy, network_, replay::Connectivity::kNever - raft::Duration(1));
    if (healthy.size() == network_.nodes().size()) return healthy;
    std::erase_if(healthy, [this](raft::NodeId node) { return without_server_.contains(node); });
    // A node outside the majority is harmless if it is down or paused, or cut off from it in both
    // directions. So is one that has given up, if its links work both ways. A one-way cut is not.
    const auto is_harmless = [&](raft::NodeId other) {
      const auto is_apart = [&](raft::NodeId node) {
        return network_.is_cut(node, other) && network_.is_cut(other, node);
      };
      const auto is_linked = [&](raft::NodeId node) {
        return node == other || network_.steady_since(node, other) != replay::Connectivity::kNever;
      };
      return !network_.runs(other) || std::ranges::all_of(healthy, is_apart) ||
             (is_steady(other) && std::ranges::all_of(healthy, is_linked));
    };
    const node::Circumstances& terms = incidents_.circumstances();
    const bool owes = (terms.majority_serves || terms.majority_may_serve) &&
                      std::ranges::all_of(network_.nodes(), is_harmless) && is_majority(healthy);
    return owes ? healthy : NodeList{};
  }

  // Nothing if the node may hear a quorum. Otherwise, when the last delayed message has reached it.
  std::optional<raft::Time> isolated_from(raft::NodeId node) const {
    if (!is_steady(node) || has_given_up(node) || !beyond_nodes_.empty()) return std::nullopt;
    NodeList voters = voters_.named_by(node);
    if (voters.empty() && !incidents_.circumstances().members_may_change) voters = network_.nodes();
    std::size_t heard = 0;
    raft::Time quiet = now_;
    for (const raft::NodeId voter : voters) {
      if (voter.value > network_.nodes().size()) return std::nullopt;
      // A server may talk to its peers long before it is ready.
      const bool speaks = network_.runs(voter) || starting_.contains(voter);
      heard += voter == node || (speaks && !network_.is_cut(voter, node)) ? 1U : 0U;
      quiet = std::max(quiet, network_.arrives_by(voter, node, now_));
    }
    return voters.empty() || 2 * heard > voters.size() ? std::nullopt : std::optional(quiet);
  }

  // Messages that an earlier fault has delayed may arrive until then.
  raft::Time settled_at(const NodeList& nodes) const {
    raft::Time settled = now_;
    for (const raft::NodeId a : nodes) {
      for (const raft::NodeId b : nodes)
        settled = std::max(settled, network_.steady_since(a, b));
    }
    return settled;
  }

 private:
  void on_fault(const evidence::FaultEvent& event) {
    if (instant_actions_.contains(event.where.line)) return;
    if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
      stuck_.erase(started->node);
      starting_.insert(started->node);
    }
    if (const auto* ready = std::get_if<evidence::NodeReady>(&event.detail))
      starting_.erase(ready->node);
    if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail))
      beyond_nodes_.erase(ended->id);
    const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail);
    if (fault != nullptr && delays_nothing(*fault)) return;
    if (fault != nullptr && fault->traits().acts_on == squall::ActsOn::connections)
      was_reset_ = true;
    const bool hits_names = fault != nullptr && fault->traits().acts_on == squall::ActsOn::names;
    if (fault != nullptr && (!fault->process.empty() || hits_clients(*fault) || hits_names)) {
      beyond_nodes_.insert(fault->id);
    } else {
      network_.on_fault(event);
    }
  }

  // The original of a duplicate arrives in time.
  bool delays_nothing(const evidence::FaultStarted& fault) const {
    if (!fault.rule) return false;
    const auto* reorder = std::get_if<proxy::Reorder>(&fault.rule->fault);
    return std::holds_alternative<proxy::Duplicate>(fault.rule->fault) ||
           (reorder != nullptr && reorder->latency <= harmless_delay_);
  }

  bool hits_clients(const evidence::FaultStarted& fault) const {
    if (!fault.rule) return false;
    const auto is_no_node = [this](proxy::Address end) {
      return static_cast<std::uint64_t>(end) - 1 >= incidents_.nodes();
    };
    const proxy::Match& match = fault.rule->match;
    return std::ranges::any_of(match.src, is_no_node) ||
           std::ranges::any_of(match.dst, is_no_node) ||
           std::ranges::any_of(match.links, [&](const proxy::Link& link) {
             return is_no_node(link.src) || is_no_node(link.dst);
           });
  }

  bool is_steady(raft::NodeId node) const { return network_.steady_since(node) <= now_; }

  // After an error of its disk, a server may stop working until its restart. The others must then
  // go on without it.
  bool has_given_up(raft::NodeId node) const {
    return stuck_.contains(node) || std::ranges::any_of(disk_errors_, [&](const auto& error) {
             return error.node == node && error.from <= now_ && now_ < error.to;
           });
  }

  bool is_majority(const NodeList& nodes) const {
    NodeList damaged;
    std::ranges::copy_if(nodes, std::back_inserter(damaged), [this](raft::NodeId node) {
      return run_.disks().reason_to_stop(node, node::DiskExcuse::damage, now_).has_value();
    });
    return voters_.is_majority(nodes, damaged);
  }

  static NodeList all_nodes(unsigned count) {
    NodeList nodes;
    for (raft::NodeId node{1}; node.value <= count; ++node)
      nodes.push_back(node);
    return nodes;
  }

  const replay::Replay& run_;
  const Incidents& incidents_;
  const std::vector<const replay::Change*> changes_;
  const raft::Duration harmless_delay_;
  replay::Connectivity network_;
  std::set<std::uint32_t> instant_actions_;  // their lines
  std::vector<Incidents::Outage> disk_errors_;
  raft::Time now_ = raft::Time::min();
  std::size_t next_change_ = 0;
  std::size_t next_list_ = 0;
  std::size_t next_notice_ = 0;
  bool was_reset_ = false;
  std::set<std::string> beyond_nodes_;  // active faults of clients, or of one process of a node
  std::set<raft::NodeId> starting_;
  std::set<raft::NodeId> without_server_;  // until they are added to the cluster
  std::set<raft::NodeId> stuck_;
  Voters voters_{all_nodes(incidents_.nodes()), incidents_.circumstances().members_may_change};
};

}  // namespace

std::vector<Obligation> obligations_in(const replay::Replay& run) {
  std::vector<Obligation> all;
  std::vector<raft::NodeId> before;
  Health health(run);
  for (const raft::Time now : health.moments()) {
    const bool was_reset = health.advance_to(now);
    const std::vector<raft::NodeId> nodes = health.obliged();
    if (nodes == before && !was_reset) continue;
    if (!before.empty()) all.back().to = now;
    const bool is_of_all = nodes.size() >= run.incidents().nodes();
    const bool is_promised = is_of_all || run.incidents().circumstances().majority_serves;
    if (!nodes.empty())
      all.push_back({{health.settled_at(nodes), run.now()}, nodes, is_of_all, is_promised});
    before = nodes;
  }
  std::erase_if(all, [](const Obligation& one) { return one.to <= one.from; });
  return all;
}

std::vector<Isolation> isolations_in(const replay::Replay& run) {
  std::vector<Isolation> all;
  std::map<raft::NodeId, std::size_t> open;
  Health health(run);
  for (const raft::Time now : health.moments()) {
    health.advance_to(now);
    for (raft::NodeId node{1}; node.value <= run.incidents().nodes(); ++node) {
      const std::optional<raft::Time> from = health.isolated_from(node);
      const bool was_isolated = open.contains(node);
      if (from && !was_isolated) {
        open[node] = all.size();
        all.push_back({{*from, run.now()}, node});
      } else if (!from && was_isolated) {
        all[open[node]].to = now;
        open.erase(node);
      }
    }
  }
  return all;
}

}  // namespace checks
