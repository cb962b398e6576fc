// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/policy/losses.h"

#include <algorithm>
#include <set>
#include <utility>

namespace checks {
namespace {

using replay::Incidents;
using replay::Interval;

// squall learns of a failover only when it next polls for the leader.
constexpr raft::Duration kFailoverDetectionDelay = std::chrono::seconds(2);
// In election timeouts. A node that has forgotten its vote or the end of its log can lose new
// writes until it has heard from the leader.
constexpr int kTimeToRejoin = 2;
constexpr int kTimeToFailOver = 5;

raft::Time saturated_sum(raft::Time time, raft::Duration more) {
  return time > raft::Time::max() - more ? raft::Time::max() : time + more;
}

// The times in which a node may not hear from the leader, sorted by their starts.
std::vector<Interval> separations_in(const Incidents& incidents) {
  std::vector<Interval> all(incidents.outages().begin(), incidents.outages().end());
  for (const Incidents::Fault& fault : incidents.faults())
    if (!fault.cuts_off_nobody) all.push_back(fault);
  for (const Incidents::Election& election : incidents.elections())
    all.push_back({election.at, election.at});
  std::ranges::sort(all, {}, &Interval::from);
  return all;
}

class LossFinder {
 public:
  using Cause = PermittedLoss::Cause;

  explicit LossFinder(const Incidents& incidents)
      : incidents_(incidents),
        separations_(separations_in(incidents)),
        failover_time_(kTimeToFailOver * incidents.election_timeout() + kFailoverDetectionDelay) {}

  std::vector<PermittedLoss> find() {
    const bool survives_failover = incidents_.promises().survives_failover;
    const bool survives_power_loss = incidents_.promises().survives_power_loss;
    for (const Incidents::Outage& outage : incidents_.outages()) {
      const std::string name = node::node_name(outage.node);
      // A power loss that has taken nothing from the disk is no more than a kill.
      const bool may_lose = !survives_failover || (!survives_power_loss && outage.has_lost_data);
      if (outage.how == node::ProcessEnd::power_lost && may_lose) {
        add(Cause::power_loss, "the power loss of " + name, outage.where, outage.from, outage.from);
        losses_.back().spares_later_writes =
            survives_failover && is_of_calm_minority(losses_.back());
        if (survives_failover && outage.restarted_at <= outage.to)
          losses_.back().shows_from = outage.restarted_at;
      } else if (outage.process_ended && !survives_failover) {
        add(Cause::failover, "the end of " + name, outage.where, outage.from, outage.from);
      }
    }
    if (!survives_failover) {
      add_faults_that_hide_failovers();
      add_failovers();
    }
    if (!incidents_.circumstances().survives_recovery) add_recoveries();
    std::ranges::stable_sort(losses_, {}, &PermittedLoss::from);
    return std::move(losses_);
  }

 private:
  bool is_of_calm_minority(const PermittedLoss& loss) const {
    const raft::Time began = loss.from - Incidents::kLogDelay;
    const bool was_calm = settled_before(began) && !incidents_.circumstances().members_may_change;
    std::set<raft::NodeId> losers;
    for (const Incidents::Outage& outage : incidents_.outages()) {
      if (outage.has_lost_data && outage.from >= began && outage.from <= loss.until)
        losers.insert(outage.node);
    }
    return was_calm && 2 * losers.size() < incidents_.nodes();
  }

  bool settled_before(raft::Time at) const {
    const raft::Time since = at - kTimeToRejoin * incidents_.election_timeout();
    return incidents_.first_step() <= at &&
           std::ranges::none_of(
               separations_, [&](const Interval& one) { return one.from < at && one.to > since; });
  }

  // A fault that hits one process of a node may hit the one that names the leader.
  void add_faults_that_hide_failovers() {
    for (const Incidents::Fault& fault : incidents_.faults()) {
      if (!fault.lasts || fault.is_negligible ||
          (incidents_.reports_leader() && !fault.hits_one_process))
        continue;
      add(Cause::failover, "the fault `" + fault.name + "`", fault.where, fault.from, fault.from);
    }
  }

  void add_recoveries() {
    for (const Incidents::Fault& fault : incidents_.faults()) {
      if (!fault.is_recovery) continue;
      losses_.push_back({Cause::recovery, "the recovery by " + fault.name, fault.where, fault.from,
                         fault.to, raft::NodeId{}, fault.to});
      // A backup may come from a follower. That has a write for sure only after a quiet time.
      const raft::Time settled = fault.backed_up_at - kTimeToRejoin * incidents_.election_timeout();
      const auto is_earlier = [&fault](const Interval& one) {
        return one.from < fault.backed_up_at;
      };
      const raft::Time calm = incidents_.stable_since(fault.backed_up_at - raft::Duration(1));
      const bool may_lag = std::ranges::any_of(incidents_.faults(), is_earlier) &&
                           settled - calm < incidents_.grace();
      if (fault.backed_up_at == raft::Time{}) continue;
      losses_.back().backed_up =
          may_lag ? incidents_.faults().front().from - (fault.backed_up_at - settled) : settled;
    }
  }

  void add_failovers() {
    const raft::Time first_step = incidents_.first_step().value_or(raft::Time::max());
    raft::NodeId leader{};
    raft::Term term{};
    for (const Incidents::Election& election : incidents_.elections()) {
      const raft::NodeId before = leader;
      const bool has_predecessor = before != raft::NodeId{};
      // Another node may have led a term in between, too briefly for squall to see it.
      const bool skips_term = election.term.value > term.value + 1;
      const bool is_failover = has_predecessor && (election.winner != before || skips_term);
      leader = election.winner;
      term = election.term;
      if (!is_failover || election.at < first_step) continue;
      PermittedLoss& loss = add(Cause::failover, "the failover to " + node::node_name(leader),
                                election.where, start_of_failover(election.at), election.at);
      loss.deposed = before == leader ? raft::NodeId{} : before;
      loss.deposed_until = saturated_sum(loss.until, incidents_.promises().deposed_within);
    }
  }

  // It may have begun with any fault that led to it, since a fault may delay its detection.
  raft::Time start_of_failover(raft::Time noticed) const {
    raft::Time start = raft::Time::max();
    const auto consider = [&](const Interval& cause) {
      if (cause.from <= noticed && noticed <= saturated_sum(cause.to, failover_time_))
        start = std::min(start, cause.from);
    };
    std::ranges::for_each(incidents_.faults(), consider);
    std::ranges::for_each(incidents_.outages(), consider);
    if (start == raft::Time::max()) return noticed - kFailoverDetectionDelay;
    return std::max(start, noticed - failover_time_);
  }

  PermittedLoss& add(Cause cause, std::string fault, evidence::Where where, raft::Time from,
                     raft::Time at) {
    const bool fails_over = !incidents_.promises().survives_failover;
    const raft::Duration settling =
        fails_over ? failover_time_ : kTimeToRejoin * incidents_.election_timeout();
    // A single node has no peer that could take over, or that it could contradict.
    const bool is_alone = incidents_.nodes() == 1;
    const raft::Time until = is_alone ? at : settled_after(at, settling);
    const bool may_depose = fails_over && !is_alone && !incidents_.reports_leader();
    losses_.push_back(
        {cause, std::move(fault), where, from, until, raft::NodeId{},
         may_depose ? saturated_sum(until, incidents_.promises().deposed_within) : until});
    return losses_.back();
  }

  // The first time after `at` at which the cluster has been undisturbed for `settling`.
  raft::Time settled_after(raft::Time at, raft::Duration settling) const {
    raft::Time settled = at + settling;
    for (const Interval& separation : separations_) {
      if (separation.from > settled) break;
      settled = std::max(settled, saturated_sum(separation.to, settling));
    }
    return settled;
  }

  const Incidents& incidents_;
  const std::vector<Interval> separations_;
  const raft::Duration failover_time_;
  std::vector<PermittedLoss> losses_;
};

}  // namespace

std::vector<PermittedLoss> permitted_losses(const Incidents& incidents) {
  if (incidents.terms().keeps_writes()) return {};
  return LossFinder(incidents).find();
}

}  // namespace checks
