// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/leaderless.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

constexpr std::size_t kShownCampaigns = 4;

std::string answer(const std::string& denied) {
  if (denied.empty()) return "granted";
  const std::string why = denied == "log_behind"        ? "its own log is more up-to-date"
                          : denied == "voted_for_other" ? "it had voted for another node"
                          : denied == "old_term"        ? "it was in a newer term"
                          : denied == "leader_alive"    ? "it had heard from a leader"
                                                        : denied;
  return fmt::format("denied ({})", why);
}

}  // namespace

Leaderless Leaderless::at(const replay::Course& course, raft::Time time) {
  Leaderless leaderless;
  leaderless.complete_ = course.is_complete();
  replay::Surroundings now(course);
  while (const replay::Change* change = now.next()) {
    if (change->at > time) break;
    now.step();
    leaderless.on_change(now, *change);
  }
  return leaderless;
}

void Leaderless::on_change(const replay::Surroundings& now, const replay::Change& change) {
  if (const auto* asks = std::get_if<replay::Asks>(&change.detail)) {
    ++campaigns_[asks->node].times;
  } else if (const auto* votes = std::get_if<replay::Votes>(&change.detail)) {
    campaigns_[votes->candidate].answers[votes->voter] = votes->denied;
    if (!votes->denied.empty() && denied_.line == 0) denied_ = change.where;
  } else {
    const bool had_leader = has_leader_;
    has_leader_ = now.has_leader();
    if (!had_leader || has_leader_) return;
    since_ = change.at;
    lost_ = change.where;
    denied_ = {};
    campaigns_.clear();
  }
}

std::string Leaderless::why(const std::vector<raft::NodeId>& nodes) const {
  std::string text;
  std::vector<raft::NodeId> silent;
  std::size_t shown = 0;
  for (const raft::NodeId node : nodes) {
    const auto found = campaigns_.find(node);
    if (found == campaigns_.end() || found->second.times == 0) {
      silent.push_back(node);
      continue;
    }
    if (++shown > kShownCampaigns) continue;
    const Campaign& campaign = found->second;
    text += fmt::format(" {} asked for votes {}", node::node_name(node),
                        evidence::count(campaign.times, "time"));
    const char* separator = ": ";
    for (const raft::NodeId voter : nodes) {
      if (voter == node) continue;
      const auto answered = campaign.answers.find(voter);
      if (answered == campaign.answers.end() && !complete_) continue;
      text += fmt::format(
          "{}{} {}", separator, node::node_name(voter),
          answered == campaign.answers.end() ? "did not answer" : answer(answered->second));
      separator = ", ";
    }
    text += '.';
  }
  if (!silent.empty()) {
    text += fmt::format(" {} {}.", evidence::names_of_nodes(silent),
                        complete_ ? "never asked" : "reported no candidacy");
  }
  return complete_ ? text : text + " The kind does not report all timeouts and denied votes.";
}

}  // namespace checks
