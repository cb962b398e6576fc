// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/server_events.h"

#include <algorithm>
#include <set>

#include "orchestrator/scenario/kinds/capabilities.h"
#include "raft/assert.h"

namespace search {
namespace {

// Empty if the kind has all that the event needs.
std::string missing_for(ServerEvent event, const scenario::NodeKind& kind) {
  namespace can = scenario::can;
  const bool varies_snapshots =
      has(kind, can::kSnapshotThreshold) || !kind.server().thresholds.empty();
  switch (event) {
    case ServerEvent::election:
      return kind.has_wire() || has(kind, can::kLeader)
                 ? ""
                 : "not visible without " + scenario::advice::roles(kind).text();
    case ServerEvent::truncation:
      return kind.has_wire() ? "" : "not visible without `wire`";
    case ServerEvent::snapshot_installed:
    case ServerEvent::snapshot_interrupted:
      if (!kind.has_wire()) return "not visible without `wire`";
      return varies_snapshots ? "" : "`thresholds` can lower the number of retained entries";
    case ServerEvent::membership_change:
      return has(kind, can::kMembers) ? "" : "needs " + scenario::advice::members(kind).text();
    case ServerEvent::learner:
      return has(kind, can::kLearners) ? "" : "needs " + scenario::advice::learners(kind).text();
    case ServerEvent::action:
      return kind.server().actions.empty() ? "needs `actions`" : "";
    case ServerEvent::lost_write:
      break;
  }
  return {};
}

}  // namespace

void add_event_counts(EventCounts& sum, const EventCounts& more) {
  for (const auto& [name, count] : more) {
    EventCount& total = sum[name];
    total = {total.times + count.times, total.seeds + count.seeds, count.missing};
  }
}

void ServerEvents::on_node(const evidence::NodeEvent& event) {
  const auto& detail = event.detail;
  if (const auto* wire = std::get_if<evidence::OnWire>(&detail)) {
    constexpr std::size_t kMaxCounted = 1000;
    const std::pair key(event.node, wire->message.group);
    if (servers_.size() >= kMaxCounted && !servers_.contains(key)) return;
    Server& server = servers_[key];
    const replay::wire::Server::Effect effect = server.state.on_message(event.node, *wire);
    server.has_led = server.has_led || effect.takes_office;
    leaders_on_wire_ += effect.takes_office ? 1U : 0U;
    truncations_ += effect.replaces_entries ? 1U : 0U;
    snapshots_begun_ += effect.begins_snapshot ? 1U : 0U;
    snapshots_installed_ += effect.installed ? 1U : 0U;
    return;
  }
  if (const auto* members = std::get_if<evidence::NamedMembers>(&detail))
    on_members(servers_[{event.node, ""}], *members);
  const auto* changed = std::get_if<evidence::RoleChanged>(&detail);
  if (changed != nullptr && event.role == raft::Role::leader && changed->reason != "answered")
    ++polled_leaders_;
  const auto* started = std::get_if<evidence::Started>(&detail);
  const auto* noticed = std::get_if<evidence::Noticed>(&detail);
  if ((started && started->wiped) || (noticed && noticed->what == node::Notice::emptied_disk)) {
    for (auto& [key, server] : servers_)
      if (key.first == event.node) server.state = {};
  }
}

// A server that is down or has left names nobody, which is no change of the members.
void ServerEvents::on_members(Server& server, const evidence::NamedMembers& members) {
  if (members.voters.empty() || members == server.members) return;
  if (!server.members.voters.empty()) ++server.changes;
  for (const raft::NodeId learner : members.learners)
    server.learners += std::ranges::contains(server.members.learners, learner) ? 0U : 1U;
  server.members = members;
}

void ServerEvents::on_fault(const evidence::FaultEvent& event) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail))
    has_member_steps_ = run->terms.circumstances.members_may_change;
  const auto* started = std::get_if<evidence::FaultStarted>(&event.detail);
  if (started && started->fault == evidence::FaultStarted::kMaintenance)
    running_actions_.insert(started->id);
  const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail);
  if (ended && running_actions_.erase(ended->id) > 0 && ended->error.empty()) ++actions_;
  const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail);
  if (disk && disk->report.effect == node::DiskEffect::lost) ++lost_writes_;
}

EventCounts ServerEvents::counts(const scenario::NodeKind& kind) const {
  if (!kind.speaks.is_binary()) return {};
  RAFT_ASSERT(snapshots_installed_ <= snapshots_begun_);
  // Each server sees the same changes, unless it is away.
  std::uint64_t changes = 0;
  std::uint64_t learners = 0;
  std::set<std::string> led_groups;
  for (const auto& [key, server] : servers_) {
    if (server.has_led) led_groups.insert(key.second);
    changes = std::max(changes, server.changes);
    learners = std::max(learners, server.learners);
  }
  // A group's first leader is elected without any fault.
  const std::uint64_t leaders = leaders_on_wire_ > 0 ? leaders_on_wire_ : polled_leaders_;
  const bool is_undecoded = kind.has_wire() && leaders_on_wire_ == 0;
  EventCounts all;
  const auto add = [&](ServerEvent event, std::uint64_t times) {
    all[std::string(words_of(event).at(static_cast<std::size_t>(event)))] = {
        times, times > 0 ? 1U : 0U,
        is_undecoded && event <= ServerEvent::snapshot_interrupted
            ? "not visible: no leader's message was decoded"
            : missing_for(event, kind)};
  };
  add(ServerEvent::election,
      leaders - std::min<std::uint64_t>(leaders, std::max<std::size_t>(led_groups.size(), 1)));
  add(ServerEvent::truncation, truncations_);
  add(ServerEvent::snapshot_installed, snapshots_installed_);
  add(ServerEvent::snapshot_interrupted, snapshots_begun_ - snapshots_installed_);
  add(ServerEvent::membership_change, has_member_steps_ ? changes : 0);
  add(ServerEvent::learner, learners);
  add(ServerEvent::action, actions_);
  add(ServerEvent::lost_write, lost_writes_);
  return all;
}

}  // namespace search
