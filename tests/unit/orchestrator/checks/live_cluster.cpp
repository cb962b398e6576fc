// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/checks/live_cluster.h"

#include <algorithm>

namespace checks {
namespace {

std::vector<raft::NodeId> ids(const Nodes& nodes) {
  std::vector<raft::NodeId> all;
  for (const unsigned node : nodes)
    all.push_back({node});
  return all;
}

proxy::Address address(unsigned node) {
  return static_cast<proxy::Address>(node);
}

}  // namespace

evidence::Protocol figure2() {
  evidence::Protocol protocol;
  protocol.election_timeout_min = raft::Duration(150'000);
  return protocol;
}

evidence::Protocol default_profile() {
  evidence::Protocol protocol = figure2();
  protocol.noop_on_election = protocol.pre_vote = true;
  protocol.check_quorum = protocol.leader_stickiness = true;
  return protocol;
}

evidence::Configuration voters(const Nodes& now, const Nodes& old, const Nodes& learners) {
  return {ids(now), ids(old), ids(learners)};
}

LiveCluster::LiveCluster(const std::string& check, unsigned nodes,
                         const evidence::Protocol& features, unsigned voters,
                         const std::string& cluster)
    : checks_(*make_checks({check}, replay_)) {
  evidence::RunStarted run;
  run.nodes = nodes;
  run.cluster = cluster;
  fault(run);
  for (unsigned i = 1; i <= nodes; ++i)
    fault(evidence::NodeStarted{{i}, 1});
  evidence::Started started;
  for (unsigned i = 1; i <= (voters == 0 ? nodes : voters); ++i)
    started.first_configuration.voters.push_back({i});
  started.protocol = features;
  started.election_timeout_min = features.election_timeout_min;
  started.election_timeout_max = 2 * features.election_timeout_min;
  started.heartbeat_interval = features.election_timeout_min / 3;
  for (unsigned i = 1; i <= nodes; ++i) {
    up_[i] = raft::Role::follower;
    log(i, started);
    fault(evidence::NodeReady{{i}, 1, 0});
  }
}

LiveCluster& LiveCluster::pass(unsigned milliseconds) {
  now_ += std::chrono::milliseconds(milliseconds);
  return *this;
}

LiveCluster& LiveCluster::add(unsigned node, evidence::NodeEvent event) {
  event.where = {evidence::file_of({node}), ++line_};
  event.at = event.clock = now_;
  event.node = {node};
  event.incarnation = 1;
  event.term = term_;
  event.role = up_[node];
  feed(&evidence::Observer::on_node, event);
  return *this;
}

LiveCluster& LiveCluster::add(evidence::FaultEvent event) {
  event.where = {evidence::Where::kFaults, ++line_};
  event.at = now_;
  feed(&evidence::Observer::on_fault, event);
  return *this;
}

LiveCluster& LiveCluster::lead(unsigned node) {
  ++term_;
  up_[node] = raft::Role::leader;
  return log(node, evidence::RoleChanged{});
}

LiveCluster& LiveCluster::follow(unsigned node, const std::string& reason) {
  up_[node] = raft::Role::follower;
  evidence::RoleChanged changed;
  changed.reason = reason;
  return log(node, changed);
}

LiveCluster& LiveCluster::ask(unsigned node) {
  return log(node, evidence::TimedOut{});
}

LiveCluster& LiveCluster::deny(unsigned voter, unsigned candidate, const std::string& reason) {
  return log(voter, evidence::VoteDenied{{candidate}, term_.next(), true, reason});
}

LiveCluster& LiveCluster::append(unsigned leader, unsigned index) {
  return log(leader, evidence::EntriesAppended{{{{index}, term_, index}}});
}

LiveCluster& LiveCluster::commit(unsigned node, unsigned index) {
  evidence::CommitAdvanced advanced;
  advanced.commit_index = {index};
  advanced.log_term = term_;
  return log(node, advanced);
}

LiveCluster& LiveCluster::use(unsigned node, unsigned index,
                              const evidence::Configuration& configuration) {
  return log(node, evidence::ConfigChanged{{index}, configuration});
}

LiveCluster& LiveCluster::elect_nobody(const Nodes& nodes, unsigned milliseconds) {
  for (unsigned passed = 0; passed < milliseconds; passed += 200) {
    pass(200);
    for (const unsigned node : nodes) {
      ask(node);
      for (const unsigned voter : nodes)
        if (voter != node) deny(voter, node, "log_behind");
    }
  }
  return *this;
}

LiveCluster& LiveCluster::cut(const std::string& id,
                              const std::vector<std::pair<unsigned, unsigned>>& links) {
  proxy::Match match;
  for (const auto& [src, dst] : links)
    match.links.push_back({address(src), address(dst)});
  return fault(evidence::FaultStarted{
      id, "partition", {}, proxy::Rule{id, std::move(match), proxy::Partition{}}});
}

LiveCluster& LiveCluster::split(const std::string& id, const Nodes& one, const Nodes& other) {
  std::vector<std::pair<unsigned, unsigned>> links;
  for (const unsigned a : one) {
    for (const unsigned b : other) {
      links.emplace_back(a, b);
      links.emplace_back(b, a);
    }
  }
  return cut(id, links);
}

LiveCluster& LiveCluster::disturb(const std::string& id, const proxy::Fault& effect) {
  return fault(evidence::FaultStarted{id, "network", {}, proxy::Rule{id, {}, effect}});
}

LiveCluster& LiveCluster::on_machine(const std::string& id, const std::string& type,
                                     unsigned node) {
  return fault(evidence::FaultStarted{id, type, {{node}}});
}

LiveCluster& LiveCluster::kill(unsigned node) {
  up_.erase(node);
  return fault(evidence::NodeKilled{{node}, 1});
}

LiveCluster& LiveCluster::operation(evidence::Operation::Phase phase, unsigned request,
                                    node::OpKind op) {
  evidence::Operation event;
  event.where = {evidence::Where::kHistory, ++line_};
  event.at = now_;
  event.phase = phase;
  event.client = "c1";
  event.request = request;
  event.op = op;
  feed(&evidence::Observer::on_operation, event);
  return *this;
}

CheckResult LiveCluster::judge(const Nodes& silent) {
  fault(evidence::RunEnded{});
  pass(1);
  for (const auto& [node, role] : std::map(up_)) {
    if (std::find(silent.begin(), silent.end(), node) == silent.end()) {
      log(node, evidence::Stopped{});
    }
  }
  return checks_.front().check->finish(checks_.front().name, Ending{true});
}

}  // namespace checks
