// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/replica_sampler.h"

#include <algorithm>

namespace run {
namespace {

// A digest costs more as the content grows, so the interval is at least 1/50 of the run so far.
constexpr int kSamplesOfLongRun = 50;

}  // namespace

void ReplicaSampler::begin(raft::Time now) {
  began_ = next_at_ = now;
}

void ReplicaSampler::hurry(raft::Time now) {
  next_at_ = std::min(next_at_, now);
}

ReplicaSampler::Requests ReplicaSampler::run_due(raft::Time now,
                                                 const std::vector<raft::NodeId>& nodes) {
  Requests requests;
  if (!began_) return requests;
  if (now >= answers_due_) open_.clear();
  if (phase_ == Phase::present && open_.empty()) {
    phase_ = Phase::past;
    for (const std::uint64_t position : distinct_positions()) {
      for (const auto& [node, own] : positions_)
        if (position < own && std::ranges::contains(nodes, node)) ask(node, position, requests);
    }
  }
  if (phase_ == Phase::past && open_.empty()) {
    phase_ = Phase::idle;
    Round& round = last_round_.emplace(Round{round_began_, distinct_positions().size() == 1});
    round.highest = positions_.empty() ? highest_ : *distinct_positions().rbegin();
    // Positions fall in a recovery, and while the most advanced node is away.
    if (round.highest != highest_) passed_ = round.highest > highest_ ? highest_ : 0;
    highest_ = round.highest;
    for (const auto& [node, position] : positions_) {
      round.sampled.insert(node);
      if (position > 0) with_data_.insert(node);
      if (position < passed_ && with_data_.contains(node)) round.behind[node] = position;
    }
  }
  if (phase_ == Phase::idle && now >= next_at_) {
    round_began_ = now;
    next_at_ = now + std::max(interval_, (now - *began_) / kSamplesOfLongRun);
    positions_.clear();
    for (const raft::NodeId node : nodes)
      ask(node, std::nullopt, requests);
    if (!requests.empty()) phase_ = Phase::present;
  }
  if (!requests.empty()) answers_due_ = now + interval_;
  return requests;
}

void ReplicaSampler::on_sampled(raft::NodeId node, const node::Sampled& sampled) {
  if (open_.erase(sampled.id) > 0 && phase_ == Phase::present && sampled.position)
    positions_[node] = *sampled.position;
}

void ReplicaSampler::on_exited(raft::NodeId node) {
  std::erase_if(open_, [node](const auto& request) { return request.second == node; });
}

std::optional<raft::Time> ReplicaSampler::wake_at() const {
  if (!began_) return std::nullopt;
  return phase_ == Phase::idle ? next_at_ : answers_due_;
}

void ReplicaSampler::ask(raft::NodeId node, std::optional<std::uint64_t> position,
                         Requests& requests) {
  open_[++last_id_] = node;
  requests.emplace_back(node, node::SampleReplica{last_id_, position});
}

std::set<std::uint64_t> ReplicaSampler::distinct_positions() const {
  std::set<std::uint64_t> all;
  for (const auto& [node, position] : positions_)
    all.insert(position);
  return all;
}

}  // namespace run
