// SPDX-License-Identifier: Apache-2.0
// Guards of membership changes, with joint consensus and learners (section 6; dissertation, 4.2),
// and of leadership transfers (3.10).
#include <algorithm>

#include "orchestrator/checks/conformance/guards.h"

namespace checks::spec {
namespace {

const Rule kLatestConfiguration{"conformance.latest_members", Rule::safety,
                                "Membership (section 6)",
                                "\"a server always uses the latest configuration in its log, "
                                "regardless of whether the entry is committed\"."};
const Rule kJoint{"conformance.joint_consensus", Rule::safety,
                  "Joint consensus (section 6, paraphrased)",
                  "the voters change only through C_old,new and, once that is committed, C_new."};
const Rule kOneByOne{
    "conformance.one_change", Rule::safety,
    "Membership (dissertation, 4.1, paraphrased, with the erratum on raft-dev, 2015-07-10)",
    "a leader starts a change only after it has committed the previous change and an entry of its "
    "own term."};
const Rule kTransferTarget{"conformance.transfer_target", Rule::safety,
                           "Leadership transfer (dissertation, 3.10, paraphrased)",
                           "the leader brings the target, a voter, up to date and then sends it "
                           "TimeoutNow. It gives up after about an election timeout."};

using Placed = replay::Placed;

void guard_installed(Rules& rules, const State& s, const evidence::NodeEvent& event,
                     const evidence::ConfigChanged& e) {
  const auto* chunk = message_of<evidence::InstallSnapshot>(event.cause);
  rules.require(e.log_index == s.snapshot && chunk && e.configuration == chunk->configuration,
                kLatestConfiguration, "the snapshot contains another configuration");
}

void guard_rolled_back(Rules& rules, const State& s, const evidence::ConfigChanged& e) {
  rules.require(e.log_index < s.conflict->index, kLatestConfiguration,
                "the configuration's entry was deleted");
  const Placed* left = s.configuration.in_force_at(s.conflict->index.previous());
  rules.require(left == nullptr || left->configuration == e.configuration, kLatestConfiguration,
                "its log has another configuration before the deleted entries");
}

void guard_leaders_change(Rules& rules, const State& s, const evidence::NodeEvent& event,
                          const evidence::ConfigChanged& e, const Placed& latest) {
  rules.require(latest.index <= s.commit, kOneByOne, "the previous configuration is not committed");
  const bool in_own_term = s.commit >= s.log.base_index() && s.log.term_at(s.commit) == s.term;
  rules.require(in_own_term, kOneByOne, "no entry of its own term is committed");
  const bool c_new =
      latest.configuration.joint() && e.configuration.learners == latest.configuration.learners;
  rules.require(c_new || is<evidence::RequestCause>(event.cause), kJoint,
                "no client requested this change");
}

void guard_appended(Rules& rules, const State& s, const evidence::NodeEvent& event,
                    const evidence::ConfigChanged& e) {
  const bool appended =
      std::any_of(s.last_appended.begin(), s.last_appended.end(),
                  [&](const evidence::LogEntry& entry) { return entry.index == e.log_index; });
  rules.require(appended, kLatestConfiguration, "no entry was appended at this index");
  const Placed* latest = s.configuration.latest();
  if (latest == nullptr) return;
  rules.require(e.log_index > latest->index, kLatestConfiguration,
                "its log has a later configuration");
  rules.require(bool(check_successor(latest->configuration, e.configuration)), kJoint,
                "the previous configuration can't be followed by this one");
  if (s.role == raft::Role::leader) guard_leaders_change(rules, s, event, e, *latest);
}

}  // namespace

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::ConfigChanged& e) {
  if (follows<evidence::SnapshotInstalled>(s, event)) return guard_installed(rules, s, event, e);
  if (s.conflict && s.same_step(event)) return guard_rolled_back(rules, s, e);
  rules.require(s.same_step(event), kLatestConfiguration, "no entry was appended in this step");
  guard_appended(rules, s, event, e);
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::Transfer& e) {
  rules.require(s.leading.has_value(), kTransferTarget, "it is not a leader");
  if (!s.leading) return;
  const auto& transfer = s.leading->transfer;
  if (e.phase == evidence::Transfer::Phase::started) {
    rules.require(!transfer, kTransferTarget, "another transfer is in progress");
    rules.require(is<evidence::RequestCause>(event.cause) && e.target != s.self, kTransferTarget,
                  "no client requested the transfer, or the target is the leader itself");
    const evidence::Configuration* members = s.members();
    const auto votes = [&](const std::vector<raft::NodeId>& nodes) {
      return std::find(nodes.begin(), nodes.end(), e.target) != nodes.end();
    };
    rules.require(members == nullptr || votes(members->voters) || votes(members->old_voters),
                  kTransferTarget, "the target is not a voter");
    return;
  }
  rules.require(transfer && transfer->target == e.target, kTransferTarget,
                "no transfer to this target is in progress");
  if (!transfer) return;
  if (e.phase == evidence::Transfer::Phase::deadline_passed) {
    rules.require(is<evidence::TimerCause>(event.cause), kTransferTarget,
                  "the step was not caused by a timer");
    return;
  }
  rules.require(!transfer->sent, kTransferTarget, "it has already sent TimeoutNow");
  // If the target is up to date when the transfer starts, the leader sends TimeoutNow in that step.
  if (follows<evidence::Transfer>(s, event)) return;
  const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
  const std::optional<raft::Index> has = acknowledged(event.cause);
  rules.require(has && received->src == e.target, kTransferTarget,
                "the step was not caused by an acknowledgement from the target");
  rules.require(!has || *has == s.log.last_index(), kTransferTarget, "the target's log is behind");
}

}  // namespace checks::spec
