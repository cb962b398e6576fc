// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/view.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/faults/partitions.h"

namespace run {
namespace {

constexpr std::size_t kMostAcknowledgements = 1'000'000;

}  // namespace

bool contains(const std::vector<raft::NodeId>& nodes, raft::NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

void ClusterView::on_started(raft::NodeId node, std::uint32_t incarnation) {
  NodeView& view = of(node);
  view.up = true;
  view.stopped_by = node::DiskExcuse::none;
  view.met_disk_error = false;
  view.ready = false;
  view.incarnation = incarnation;
  view.status.reset();
  view.answer.reset();
}

void ClusterView::on_ready(raft::NodeId node) {
  of(node).ready = true;
}

void ClusterView::on_exited(raft::NodeId node) {
  NodeView& view = of(node);
  view.up = view.ready = view.ending = false;
  groups_.on_exited(node);
  view.status.reset();
  view.answer.reset();
}

bool ClusterView::on_status(const node::Status& status) {
  NodeView& view = of(status.node);
  view.applied = std::max(view.applied, status.applied_index);
  commit_index_ = std::max(commit_index_, status.commit_index);
  term_ = std::max(term_, status.term);
  if (status.voted_for > raft::NodeId{}) view.votes[status.term] = *status.voted_for;
  if (!status.key.empty()) view.values[status.key] = status.value;
  if (view.up && view.incarnation == status.incarnation) {
    view.status = status;
    if (status.id != 0) view.answer = status;
  }
  on_configuration(status);
  if (status.role == raft::Role::follower || status.role == raft::Role::pre_candidate) return false;
  candidates_.emplace(status.term, status.node);
  if (status.role == raft::Role::candidate) return false;
  const auto [known, is_new] = leaders_.emplace(status.term, status.node);
  if (known->second != status.node && !two_leaders_) {
    two_leaders_ = fmt::format("{} and {} both lead term {}", node::node_name(known->second),
                               node::node_name(status.node), status.term.value);
  }
  return is_new;
}

// A committed configuration is never undone, so the one with the highest index is the latest.
void ClusterView::on_configuration(const node::Status& status) {
  if (status.configuration_index <= status.commit_index &&
      status.configuration_index > configuration_index_) {
    configuration_ = status.configuration;
    configuration_index_ = status.configuration_index;
  }
}

void ClusterView::on_held_answer(raft::Time since, raft::Time now) {
  for (; !held_answers_.empty() && held_answers_.back().second >= since; held_answers_.pop_back())
    since = std::min(since, held_answers_.back().first);
  held_answers_.emplace_back(since, now);
}

raft::Duration ClusterView::held_since(raft::Time from) const {
  raft::Duration held{};
  for (auto one = held_answers_.rbegin(); one != held_answers_.rend() && one->second > from; ++one)
    held += one->second - std::max(one->first, from);
  return held;
}

void ClusterView::on_acknowledged(raft::NodeId node, raft::Time now) {
  std::deque<raft::Time>& times = of(node).acknowledgements;
  times.push_back(now);
  if (times.size() > kMostAcknowledgements) times.pop_front();
}

void ClusterView::isolate(const std::string& id, std::vector<raft::NodeId> nodes) {
  isolated_[id] = std::move(nodes);
}

void ClusterView::cut(const std::string& id, std::vector<proxy::Link> links) {
  cut_[id] = std::move(links);
  update_outside();
}

void ClusterView::heal(const std::string& id) {
  isolated_.erase(id);
  if (cut_.erase(id) != 0) update_outside();
}

void ClusterView::update_outside() {
  std::vector<proxy::Link> links;
  for (const auto& [id, cut] : cut_)
    links.insert(links.end(), cut.begin(), cut.end());
  outside_ = outside_majority(links, configuration_.voters, size());
}

bool ClusterView::is_isolated(raft::NodeId node) const {
  if (contains(outside_, node)) return true;
  return std::any_of(isolated_.begin(), isolated_.end(),
                     [&](const auto& cut) { return contains(cut.second, node); });
}

bool ClusterView::has_quorum() const {
  return raft::has_quorum(configuration_, [this](raft::NodeId node) { return is_connected(node); });
}

std::vector<raft::NodeId> ClusterView::connected() const {
  return connected(all());
}

std::vector<raft::NodeId> ClusterView::connected(std::vector<raft::NodeId> among) const {
  std::erase_if(among, [&](raft::NodeId node) { return !is_connected(node); });
  return among;
}

std::optional<raft::NodeId> ClusterView::leader() const {
  std::optional<raft::NodeId> found;
  raft::Term term;
  for (raft::NodeId node : connected()) {
    const auto& status = at(node).status;
    if (!status || status->role != raft::Role::leader || (found && status->term < term)) continue;
    found = node;
    term = status->term;
  }
  return found;
}

std::optional<raft::NodeId> ClusterView::presumed_leader() const {
  const std::vector<raft::NodeId> likely = connected(suspects_);
  return likely.empty() ? leader() : likely.front();
}

std::vector<raft::NodeId> ClusterView::leading() const {
  std::vector<raft::NodeId> nodes;
  for (const raft::NodeId node : all_) {
    const auto& status = at(node).status;
    if (status && status->role == raft::Role::leader) nodes.push_back(node);
  }
  return nodes;
}

std::optional<raft::NodeId> ClusterView::first_candidate(raft::Term term) const {
  const auto found = candidates_.find(term);
  if (found == candidates_.end()) return std::nullopt;
  return found->second;
}

unsigned ClusterView::applied_by(raft::Index index) const {
  return static_cast<unsigned>(std::count_if(
      nodes_.begin(), nodes_.end(), [&](const NodeView& view) { return view.applied >= index; }));
}

std::size_t ClusterView::acknowledged_since(raft::NodeId node, raft::Time from) const {
  const std::deque<raft::Time>& times = at(node).acknowledgements;
  return static_cast<std::size_t>(times.end() - std::lower_bound(times.begin(), times.end(), from));
}

}  // namespace run
