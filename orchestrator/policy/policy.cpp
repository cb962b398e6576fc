// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/policy/policy.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "node/protocol/process_faults.h"
#include "orchestrator/catalog/rule_status.h"
#include "raft/assert.h"

namespace checks {
namespace {

using replay::Incidents;

// A server logs no stalls, so assume that it lost up to twice as much time as the most delayed of
// squall's own processes.
std::optional<Excuse> stall_for(const Violation& violation, const replay::Lateness& lateness) {
  if (!violation.late) return std::nullopt;
  const raft::Duration waited = violation.seen - violation.late->since;
  const std::string stall = lateness.worst_stall_at(violation.seen, waited);
  if (stall.empty() || 2 * lateness.time_lost(violation.seen, waited) < violation.late->margin)
    return std::nullopt;
  return Excuse{.id = "stall", .doubt = "The machine stalled: " + stall};
}

// A leader never sends again what a follower has acknowledged, so a permitted loss can stop Raft.
// No election ends the doubt: a later leader may lack entries that another node has committed.
//
//   n2 acknowledges entry 6, loses it with its power, and rejects every later append   unknown
//   the same, but the kind promises to survive a power loss                            fails
std::optional<Excuse> forgotten_entries_for(const Violation& violation, const replay::Replay& run) {
  const Rule& rule = *violation.broken.rule;
  const bool is_of_time = violation.late || rule.rule_class == Rule::timing;
  const bool is_of_process = rule.permits(by::kSlowNode | by::kDiskFault);
  if (run.incidents().promises().survives_power_loss || !rule.permits(by::kWipe) || !is_of_time ||
      is_of_process)
    return std::nullopt;
  for (const Incidents::Outage& outage : run.incidents().outages()) {
    if (!outage.has_lost_data || outage.restarted_at > violation.seen ||
        !run.wire().milestones().has_acknowledged(outage.node, raft::Time{}, outage.to))
      continue;
    const std::string name = node::node_name(outage.node);
    return Excuse{"power_loss", "the power loss of " + name, outage.where,
                  fmt::format("The kind allows that {} loses entries that it has acknowledged, and "
                              "Raft guarantees no progress then",
                              name)};
  }
  return std::nullopt;
}

// The cluster may have served, in words that squall does not know.
std::optional<Excuse> unclear_reply_for(const Violation& violation, const replay::Replay& run) {
  const Rule& rule = *violation.broken.rule;
  const bool is_of_time = violation.late || rule.rule_class == Rule::timing;
  if (!rule.permits(by::kUnclearReply) || !is_of_time) return std::nullopt;
  // The finish reports its wait only at the end, and does not say when that began.
  const bool has_period = violation.late && violation.late->since < violation.seen;
  const raft::Time since = has_period ? violation.late->since : raft::Time{};
  const auto* shape = run.unclear_replies().possible_success(since, violation.seen);
  if (shape == nullptr) return std::nullopt;
  return Excuse{.id = "unclear_reply",
                .where = shape->where,
                .doubt = fmt::format("The reply {} to `{}` may be a success",
                                     shape->reply.condition, shape->reply.request)};
}

bool still_acts(const Incidents::Fault& fault, const Violation& violation,
                const Incidents& incidents) {
  const raft::NodeId node = violation.nodes.at(0).node;
  // A damaged byte waits in its file until the server reads it.
  const node::ProcessFault* ending = node::process_fault(fault.name);
  bool has_damage = ending && ending->end == node::ProcessEnd::damaged &&
                    std::ranges::contains(fault.nodes, node);
  const auto is_between = [&](raft::Time at) { return fault.from < at && at < violation.seen; };
  raft::Time over = fault.to;
  for (const Incidents::Outage& outage : incidents.outages()) {
    const bool concerns = outage.node == node || std::ranges::contains(fault.nodes, outage.node);
    if (concerns && outage.from - Incidents::kLogDelay <= over) over = std::max(over, outage.to);
    if (outage.node == node && outage.how == node::ProcessEnd::wiped && is_between(outage.from))
      has_damage = false;
  }
  for (const auto& notice : incidents.notices()) {
    if (notice.node == node && notice.detail == node::Notice::emptied_disk && is_between(notice.at))
      has_damage = false;
  }
  return has_damage || violation.seen - incidents.grace() <= over;
}

// A disk logs only the first two errors of a fault for certain, so more may have come until its
// end.
raft::Time last_disk_error(raft::NodeId node, raft::Time by, const replay::Replay& run) {
  std::vector<raft::Time> errors;
  for (const replay::DiskHistory::Harm& harm : run.disks().harms()) {
    const bool is_error =
        harm.effect == node::DiskEffect::failed || harm.effect == node::DiskEffect::full;
    if (harm.node == node && is_error && harm.is_before(by)) errors.push_back(harm.at);
  }
  raft::Time last = errors.empty() ? raft::Time{} : errors.back();
  for (const Incidents::Fault& fault : run.incidents().faults()) {
    if (fault.from - Incidents::kLogDelay > by || !std::ranges::contains(fault.nodes, node))
      continue;
    const bool fails =
        fault.name == node::FailingDisk::kName || fault.name == node::FullDisk::kName;
    const auto logged =
        errors.end() - std::ranges::lower_bound(errors, fault.from - Incidents::kLogDelay);
    if (fault.name == node::SlowDisk::kName || (fails && logged >= 2))
      last = std::max(last, std::min(fault.to, by));
  }
  return last;
}

// The deadline of a start or a stop holds only for a node that can run. A kind's `ready` should not
// depend on the other nodes, but a correct server is not accused if it does.
std::optional<Excuse> hindrance_of(const Violation& violation, const Incidents& incidents) {
  const Rule& rule = *violation.broken.rule;
  if (!rule.permits(by::kSlowNode) || !violation.late || violation.nodes.empty())
    return std::nullopt;
  const raft::NodeId late = violation.nodes.front().node;
  const auto lasted = [&violation](const replay::Interval& time) {
    return std::min(time.to, violation.seen) - std::max(time.from, violation.late->since) >=
           violation.late->margin;
  };
  for (const Incidents::Fault& fault : incidents.faults()) {
    const bool hinders = std::ranges::contains(fault.nodes, late) ||
                         (rule.permits(by::kAbsentPeer) && !fault.cuts_off_nobody);
    if (hinders && !fault.is_maintenance && !fault.is_recovery && lasted(fault))
      return Excuse{"hindered", "the fault `" + fault.name + "`", fault.where};
  }
  for (const Incidents::Outage& outage : incidents.outages()) {
    const bool is_down = outage.to > violation.seen + incidents.election_timeout();
    if (rule.permits(by::kAbsentPeer) && outage.node != late && is_down && lasted(outage))
      return Excuse{"hindered", "the absence of " + node::node_name(outage.node), outage.where};
  }
  return std::nullopt;
}

// A removed server that is wiped starts as a member of the first cluster, and may give up when the
// others turn it away. That explains nothing once it is a member again.
std::optional<Excuse> start_without_membership(const Violation& violation,
                                               const Incidents& incidents) {
  const bool is_of_process = violation.broken.rule->permits(by::kDiskFault | by::kListedFault);
  if (!is_of_process || violation.nodes.empty() || incidents.member_lists().empty())
    return std::nullopt;
  const raft::NodeId node = violation.nodes.front().node;
  for (const Incidents::Outage& wipe : incidents.outages()) {
    if (wipe.node != node || wipe.how != node::ProcessEnd::wiped || wipe.from > violation.seen)
      continue;
    const auto rejoins = [&](const auto& notice) {
      return notice.node == node && notice.detail == node::Notice::emptied_disk &&
             wipe.from < notice.at && notice.at <= violation.seen;
    };
    if (std::ranges::any_of(incidents.notices(), rejoins)) continue;
    const std::string name = node::node_name(node);
    return Excuse{
        "wipe", "the wipe of " + name, wipe.where,
        fmt::format("The scenario wiped {}, which has not joined the cluster since", name)};
  }
  return std::nullopt;
}

}  // namespace

bool may_be_documented(const Rule& rule, const node::Terms& terms) {
  return status_of(rule, terms).is_waived_by(RuleStatus::kind) ||
         (!terms.keeps_writes() && rule.permits(by::kLostWrite));
}

bool ends_the_run(const Violation& violation, const replay::Replay& run) {
  return !may_be_documented(*violation.broken.rule, run.incidents().terms()) &&
         violation.explained_by.empty() && violation.stopped_by == node::DiskExcuse::none &&
         !stall_for(violation, run.lateness()) && !hindrance_of(violation, run.incidents());
}

// ---- Documented behaviour ----

Weaknesses::Weaknesses(const Incidents& incidents, const replay::wire::Leaderships* leaderships)
    : incidents_(incidents), leaderships_(leaderships), losses_(permitted_losses(incidents)) {}

std::optional<Excuse> Weaknesses::excuse_for(const Violation& violation) const {
  const RuleStatus status = status_of(*violation.broken.rule, incidents_.terms());
  if (status.is_waived_by(RuleStatus::kind)) return Excuse{status.waiver};
  if (auto excuse = fast_clock(violation)) return excuse;
  if (auto excuse = explaining_fault(violation)) return excuse;
  return permitted_loss(violation);
}

// Once the cluster has settled, what it still has is as safe as any later write.
bool Weaknesses::has_outlived(const Violation& violation, const PermittedLoss& loss) const {
  const bool was_read_since =
      violation.last_read_on == raft::NodeId{}
          ? violation.last_read_at > loss.deposed_until
          : !loss.can_take({violation.last_read_at, violation.last_read_on});
  const bool was_committed_since =
      leaderships_ != nullptr && violation.acknowledged &&
      loss.cause == PermittedLoss::Cause::power_loss && incidents_.promises().survives_failover &&
      leaderships_->commit_again({violation.missing.value().began, *violation.acknowledged},
                                 {loss.from + Incidents::kLogDelay, violation.seen});
  const bool has_own_quorum = loss.spares_later_writes && violation.acknowledged &&
                              violation.missing.value().began > loss.from + Incidents::kLogDelay;
  return was_read_since || was_committed_since || has_own_quorum;
}

std::optional<Excuse> Weaknesses::permitted_loss(const Violation& violation) const {
  const Rule& rule = *violation.broken.rule;
  if (!violation.missing || !rule.permits(by::kLostWrite)) return std::nullopt;
  const bool is_of_one_node = !violation.nodes.empty() && rule.permits(by::kDeposedLeader);
  // The first loss after the write tells the reader most, or else the last one before it.
  const PermittedLoss* cause = nullptr;
  for (const PermittedLoss& loss : losses_) {
    if (loss.from > violation.seen || (cause && cause->from >= violation.missing->began)) break;
    if (loss.cause == PermittedLoss::Cause::recovery && !rule.permits(by::kRecovery)) continue;
    if (violation.seen < loss.shows_from) continue;
    const bool is_exact = violation.misses_only_that || !rule.permits(by::kDeposedLeader);
    if (is_exact && violation.missing->began < loss.backed_up) continue;
    const bool can_reach = loss.can_take(*violation.missing) ||
                           (is_of_one_node && loss.has_deposed(violation.nodes.front()));
    if (can_reach && !has_outlived(violation, loss)) cause = &loss;
  }
  if (cause == nullptr) return std::nullopt;
  RAFT_ASSERT(cause->from <= violation.seen);  // a cause precedes its effect
  constexpr std::array<std::string_view, 3> kIds{"power_loss", "failover", "recovery"};
  return Excuse{.id = kIds.at(static_cast<std::size_t>(cause->cause)),
                .fault = cause->fault,
                .where = cause->where,
                .is_loss = true};
}

// A fault explains only the output of the nodes that it has hit, unless it destroys data: the node
// that notices the loss may be another one. It does so until the nodes have had time to recover.
std::optional<Excuse> Weaknesses::explaining_fault(const Violation& violation) const {
  if (!violation.broken.rule->permits(by::kListedFault)) return std::nullopt;
  std::optional<Excuse> latest;
  for (const Incidents::Fault& fault : incidents_.faults()) {
    if (violation.nodes.empty() || fault.from - Incidents::kLogDelay > violation.seen) break;
    const node::ProcessFault* ending = node::process_fault(fault.name);
    const bool has_hit = fault.nodes.empty() || (ending && node::changes_disk(ending->end)) ||
                         std::ranges::contains(fault.nodes, violation.nodes.front().node);
    if (has_hit && std::ranges::contains(violation.explained_by, fault.name) &&
        still_acts(fault, violation, incidents_))
      latest = Excuse{"explained_output", "the fault `" + fault.name + "`", fault.where};
  }
  return latest;
}

// No server can measure a lease with a wrong monotonic clock, so the lease is shorter by the time
// that the clock gains. A jump of the wall clock gains nothing.
std::optional<Excuse> Weaknesses::fast_clock(const Violation& violation) const {
  if (!violation.early || !violation.broken.rule->permits(by::kFastClock)) return std::nullopt;
  const auto gain = [](squall::Rate rate, raft::Duration time) {
    const double excess = static_cast<double>(rate.ppm) / squall::Rate{}.ppm - 1;
    return std::chrono::ceil<raft::Duration>(std::max(time, raft::Duration{}) *
                                             std::max(excess, 0.0));
  };
  const raft::Time since = violation.early->since;
  const Incidents::Fault* cause = nullptr;
  squall::Rate fastest;
  raft::Duration by_rates{};
  raft::Duration by_leaps{};
  for (const Incidents::Fault& fault : incidents_.faults()) {
    const raft::Time from = fault.from - Incidents::kLogDelay;
    if (!fault.clock || from > violation.seen || fault.to < since) continue;
    const raft::Duration leap = fault.from >= since ? fault.clock->skew : raft::Duration{};
    if (fault.clock->rate <= squall::Rate{} && leap == raft::Duration{}) continue;
    cause = &fault;
    fastest = std::max(fastest, fault.clock->rate);
    by_rates += gain(fault.clock->rate, std::min(fault.to, violation.seen) - std::max(from, since));
    by_leaps += leap;
  }
  // One clock at a time measures the lease, so the gains of concurrent faults do not add up.
  const raft::Duration gained =
      by_leaps + std::min(by_rates, gain(fastest, violation.seen - since));
  if (cause == nullptr || gained < violation.early->margin) return std::nullopt;
  return Excuse{"fast_clock", "the fast clock of " + cause->targets, cause->where};
}

// ---- The whole policy ----

Policy::Policy(const replay::Replay& run, Ending ending)
    : run_(run),
      ending_(std::move(ending)),
      weaknesses_(run.incidents(), &run.wire().leaderships()),
      wipe_(run.incidents().member_lists().empty() ? replay::first_amnesiac(run.course())
                                                   : replay::first_amnesiac(run.incidents())) {}

std::optional<Excuse> Policy::excuse_for(const Violation& violation) const {
  if (auto excuse = weaknesses_.excuse_for(violation)) return excuse;
  if (auto excuse = stop_on_disk_fault(violation)) return excuse;
  if (auto excuse = hindrance_of(violation, run_.incidents())) return excuse;
  if (auto excuse = unsound_evidence(violation)) return excuse;
  if (auto excuse = stall_for(violation, run_.lateness())) return excuse;
  if (auto excuse = unclear_reply_for(violation, run_)) return excuse;
  if (auto excuse = lost_storage(violation)) return excuse;
  if (auto excuse = forgotten_entries_for(violation, run_)) return excuse;
  if (auto excuse = harness_problem(violation)) return excuse;
  if (!run_.incidents().promises().writes_once &&
      violation.broken.rule->permits(by::kUnseenWrite)) {
    return Excuse{.id = "writes_at_least_once",
                  .doubt = "The kind allows that a refused acquire takes effect"};
  }
  return std::nullopt;
}

// A node may stop on an injected disk error, and may refuse damaged files. But a failed sync is no
// damage. It leaves data in the cache alone, and a node that builds on that data loses what it has
// acknowledged since:
//
//   sync fails, n2 stops                                                      legal
//   sync fails, n2 restarts, power loss, n2 refuses its log                   legal
//   sync fails, n2 restarts and acknowledges, power loss, n2 refuses its log  fails
//
// Without the wire, a write that a client saw succeed shows it if a majority has stopped so, since
// one of them was in the write's quorum.
bool Policy::has_lost_what_it_acknowledged(const Violation& violation) const {
  const replay::DiskHistory& disks = run_.disks();
  const raft::NodeId node = violation.nodes.front().node;
  const auto in_cache = disks.time_in_cache_alone(node);
  if (violation.broken.rule != &kCrashed || violation.stopped_by != node::DiskExcuse::damage ||
      !in_cache || disks.is_damaged(node) || !run_.incidents().promises().survives_power_loss)
    return false;
  // An acknowledgement of what was durable before may leave just after the failure.
  const raft::Time since = in_cache->first + Incidents::kLogDelay;
  if (run_.wire().milestones().has_acknowledged(node, since, in_cache->second)) return true;

  const std::vector<raft::NodeId> stopped = disks.stopped_on_lost_cache();
  const std::size_t members =
      run_.members().empty() ? run_.incidents().nodes() : run_.members().size();
  const bool is_majority_lost =
      std::ranges::contains(stopped, node) && 2 * stopped.size() > members;
  return is_majority_lost && disks.has_write_during_failed_syncs_of(stopped);
}

std::optional<Excuse> Policy::stop_on_disk_fault(const Violation& violation) const {
  if (!violation.broken.rule->permits(by::kDiskFault) || violation.nodes.empty())
    return std::nullopt;
  const auto cause = run_.disks().reason_to_stop(violation.nodes.front().node, violation.stopped_by,
                                                 violation.seen);
  if (!cause || has_lost_what_it_acknowledged(violation)) return std::nullopt;
  Excuse excuse{"disk_fault", cause->sentence, cause->where};
  const raft::NodeId node = violation.nodes.front().node;
  if (violation.broken.rule != &kCrashed ||
      run_.disks().reason_to_stop(node, node::DiskExcuse::damage, violation.seen))
    return excuse;
  // A server that has survived an error may still give up when it next needs that file. But it does
  // not do so by a segfault.
  const raft::Duration survived = violation.seen - last_disk_error(node, violation.seen, run_);
  if (violation.is_memory_fault && survived > std::chrono::seconds(1)) return std::nullopt;
  if (survived > run_.incidents().grace()) excuse.doubt = "Long before, " + cause->sentence;
  return excuse;
}

std::optional<Excuse> Policy::unsound_evidence(const Violation& violation) const {
  if (!ending_.doubt.empty()) return Excuse{.id = "evidence", .doubt = ending_.doubt};
  if (ending_.whole || !violation.needs_whole_evidence) return std::nullopt;
  return Excuse{.id = "evidence", .doubt = "The evidence is incomplete"};
}

// A recovered cluster counts on no disk of the old one.
std::optional<replay::Wipe> Policy::wipe_before(raft::Time seen) const {
  const Incidents::Fault* recovery = run_.incidents().recovery_before(seen);
  if (recovery == nullptr) return wipe_ && wipe_->at <= seen ? wipe_ : std::nullopt;
  for (const Incidents::Outage& outage : run_.incidents().outages()) {
    if (outage.how == node::ProcessEnd::wiped && outage.where.line > recovery->where.line &&
        outage.from <= seen)
      return replay::Wipe{outage.node, outage.from, outage.where};
  }
  return std::nullopt;
}

// Raft assumes stable storage (replay/amnesia.h).
std::optional<Excuse> Policy::lost_storage(const Violation& violation) const {
  if (violation.is_of_one_step || violation.broken.rule->is_of_invented_data()) return std::nullopt;
  const std::optional<replay::Wipe> wipe = wipe_before(violation.seen);
  if (wipe && violation.broken.rule->permits(by::kWipe)) {
    const std::string name = node::node_name(wipe->node);
    return Excuse{"wipe", "the wipe of " + name, wipe->where,
                  fmt::format("The scenario wiped {} while the cluster counted on its disk, and "
                              "Raft guarantees nothing then",
                              name)};
  }
  if (auto excuse = start_without_membership(violation, run_.incidents())) return excuse;
  if (violation.broken.rule->permits(by::kOwnDamage) && !violation.nodes.empty()) {
    if (const auto own = run_.disks().reason_to_stop(violation.nodes.front().node,
                                                     node::DiskExcuse::damage, violation.seen))
      return Excuse{"damage", "the damage to the files", own->where, own->sentence};
  }
  const std::size_t members = run_.members().size();
  // A damaged node can lose a write before it is wiped, and the loss can show later. But it cannot
  // lose later writes, and its own old copy is gone.
  raft::Time since = violation.missing ? violation.missing->began : violation.subject_at;
  if (violation.late && !violation.missing) since = violation.late->since;
  if (violation.is_of_local_copy &&
      run_.disks().was_wiped(violation.nodes.at(0).node, since, violation.seen))
    since = violation.seen;
  const auto damage = run_.disks().fatal_damage(members == 0 ? run_.incidents().nodes() : members,
                                                violation.seen, since);
  if (!damage) return std::nullopt;
  return Excuse{"damage", "the damage to the files", damage->where, damage->sentence};
}

std::optional<Excuse> Policy::harness_problem(const Violation& violation) const {
  const replay::DiskHistory& disks = run_.disks();
  const raft::Time logged_by = violation.seen + Incidents::kLogDelay;
  const Rule& rule = *violation.broken.rule;
  const bool is_of_time = rule.rule_class != Rule::safety || (&rule == &kUnmet && violation.late) ||
                          (rule.permits(by::kFastClock) && violation.early);
  const bool is_of_process = rule.permits(by::kDiskFault | by::kListedFault);
  for (const replay::DiskHistory::Difference& difference : disks.differences()) {
    // Each later process of the node runs the same program, so only a wipe ends one, of files.
    const bool is_own = std::ranges::contains(violation.nodes, difference.node, &Involved::node);
    const bool has_ended = violation.missing && disks.was_wiped(difference.node, difference.at,
                                                                violation.missing->began);
    const bool can_cause = difference.is_of_files ? !has_ended
                           : is_of_process ? is_own
                                           : is_of_time && (is_own || violation.nodes.empty());
    if (can_cause && difference.at <= logged_by)
      return Excuse{"supervisor", {}, difference.where, difference.sentence};
  }
  return std::nullopt;
}

}  // namespace checks
