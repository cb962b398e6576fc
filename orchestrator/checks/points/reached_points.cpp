// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/points/reached_points.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/checks/points/leader_points.h"
#include "orchestrator/evidence/describe.h"

namespace checks {

void ReachedPoints::on_node(const evidence::NodeEvent& event) {
  if (const replay::wire::Step* step = run_.wire().step()) return on_step(*step);
  if (run_.offers(evidence::offer::kCauses))
    return transitions_.on_node(event, run_, groups_[nullptr].roles, reached_);
  if (const auto* named = std::get_if<evidence::NamedMembers>(&event.detail))
    return on_members(event, *named);
  // A leader resigns without a message, but its driver may say so.
  const bool resigns = std::holds_alternative<evidence::RoleChanged>(event.detail) &&
                       event.role != raft::Role::leader;
  if (!resigns && !std::holds_alternative<evidence::Started>(event.detail)) return;
  for (auto& [cluster, group] : groups_)
    group.roles.note(event.node, {event.at, group.roles.latest(event.node).term});
}

// A mapping cannot describe a change of members, but the drivers show its effect.
void ReachedPoints::on_members(const evidence::NodeEvent& event,
                               const evidence::NamedMembers& named) {
  if (named.voters.empty() || run_.wire().is_built_in()) return;
  if (run_.wire().is_forming(event.at) || !run_.incidents().circumstances().members_may_change)
    return;
  const replay::wire::NodeSet voters(named.voters.begin(), named.voters.end());
  const bool is_first = voters == run_.wire().first_voters() && named.learners.empty();
  if (!is_first && !std::ranges::contains(named_members_, named)) {
    named_members_.push_back(named);
    ++reached_[Point::members_change];
  }
}

void ReachedPoints::on_fault(const evidence::FaultEvent& event) {
  const auto* exited = std::get_if<evidence::NodeExited>(&event.detail);
  if (exited == nullptr) return;
  for (auto& [cluster, group] : groups_)
    group.roles.on_exit(exited->node, event.at);
}

void ReachedPoints::on_step(const replay::wire::Step& step) {
  Group& group = groups_[&step.cluster];
  const raft::NodeId node = step.event.node;
  group.voters[node].on_step(step, reached_);
  group.followers[node].on_step(step, reached_);
  count_leader_points(step, run_.wire(), reached_);
  count_cell(step, group);

  // A leader announces a commit late, so the first acknowledgement in its term stands for that.
  const replay::wire::Shown& shown = step.server.shown;
  const RoleHistory::State latest = group.roles.latest(node);
  const auto own = step.server.candidacies.find(shown.term);
  const bool acknowledges_own_entry =
      !step.wire.is_sent && step.message.acknowledges() && own != step.server.candidacies.end() &&
      own->second.log.last_up_to(*step.message.log_index).term == shown.term;
  const bool has_committed =
      acknowledges_own_entry || (latest.term == shown.term && latest.has_committed);
  // Its messages still show a leader, but its driver or a restart has said otherwise.
  const bool has_resigned = shown.role == raft::Role::leader && latest.role != raft::Role::leader &&
                            step.leading == nullptr;
  if (has_resigned) return;
  // A point must be certain, and a leader may have read the news of its successor.
  const raft::Role role = shown.may_be_outranked() ? raft::Role::follower : shown.role;
  group.roles.note(node, {step.event.at, shown.term, role, has_committed});
}

void ReachedPoints::count_cell(const replay::wire::Step& step, Group& group) {
  const node::WireMessage& message = step.message;
  HandlerPoints& handlers = group.handlers[step.event.node];
  if (step.wire.is_sent) {
    if (message.replicates() || message.type == node::WireType::request_vote) handlers.on_claim();
    return;
  }
  // A caller that has given up never reads the reply. But some close their side after each request.
  if (message.answers_leader() && !step.wire.is_after_close) keeps_calls_open_ = true;
  if (step.wire.is_after_close && keeps_calls_open_) return;
  handlers.on_arrival(message.type, message.term, {step.before.term, step.before.role}, reached_);
}

void ReachedPoints::on_operation(const evidence::Operation& operation) {
  using Phase = evidence::Operation::Phase;
  if (!node::is_of_register(operation.op)) return;
  if (operation.op != node::OpKind::get) {
    const bool has_written =
        operation.phase == Phase::ok && (operation.op != node::OpKind::cas || operation.swapped);
    if (operation.phase == Phase::invoke) invoked_[operation.client] = operation.at;
    if (has_written)
      written_[operation.key] = std::max(written_[operation.key], invoked_[operation.client]);
    return;
  }
  const auto written = written_.find(operation.key);
  if (operation.phase != Phase::invoke || written == written_.end()) return;
  for (auto& [cluster, group] : groups_)
    group.roles.on_read(operation.node, operation.at, written->second);
}

void ReachedPoints::on_network(const evidence::NetworkEvent& event) {
  const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
  if (message != nullptr && run_.offers(evidence::offer::kCauses))
    transitions_.on_message(*message, event.at, groups_[nullptr].roles);
}

void ReachedPoints::settle(raft::Time until) {
  for (auto& [cluster, group] : groups_)
    group.roles.settle(until, reached_);
}

const PointCounts& ReachedPoints::finish() {
  settle(raft::Time::max());
  return reached_;
}

std::optional<CheckResult> ReachedPoints::result_for(const std::vector<std::string>& named) const {
  const bool can_show =
      run_.offers(evidence::offer::kCauses) || run_.offers(evidence::offer::kWire);
  if (named.empty() || !can_show) return std::nullopt;
  std::vector<std::string> counts;
  std::vector<std::string> missed;
  for (const std::string& id : named) {
    const std::optional<Point> point = find_point(id);
    if (!point) {
      missed.push_back(fmt::format("{}, which this version of squall does not know", id));
    } else if (reached_[*point] == 0) {
      missed.push_back(fmt::format("{} ({})", id, situation_of(*point).text));
    } else {
      counts.push_back(fmt::format("{} {}", id, evidence::count(reached_[*point], "time")));
    }
  }
  CheckResult result{"points", Verdict::pass, fmt::format("{}", fmt::join(counts, ", ")), {}, {}};
  if (missed.empty()) return result;
  result.verdict = Verdict::unknown;
  result.message = fmt::format("The run did not reach {}.", fmt::join(missed, ", nor "));
  return result;
}

}  // namespace checks
