// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/incidents.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "proxy/wire/seconds.h"

namespace replay {
namespace {

bool only_delays(const evidence::FaultStarted& fault) {
  return fault.rule && (std::holds_alternative<proxy::Delay>(fault.rule->fault) ||
                        std::holds_alternative<proxy::Duplicate>(fault.rule->fault) ||
                        std::holds_alternative<proxy::Reorder>(fault.rule->fault));
}

}  // namespace

// The election timeout may not be known yet, so the limit is a tenth of the usual one.
bool is_negligible(const evidence::FaultStarted& fault) {
  constexpr std::chrono::milliseconds kMaxDelay{15};
  if (!fault.rule) return false;
  if (const auto* delay = std::get_if<proxy::Delay>(&fault.rule->fault))
    return delay->latency + 4 * delay->jitter < kMaxDelay;
  if (const auto* reorder = std::get_if<proxy::Reorder>(&fault.rule->fault))
    return reorder->latency < kMaxDelay;
  return std::holds_alternative<proxy::Duplicate>(fault.rule->fault);
}

void Incidents::on_fault(const evidence::FaultEvent& event) {
  if (const auto* extended = std::get_if<evidence::LimitExtended>(&event.detail)) {
    extensions_.push_back({extended->rule, "more time for " + node::node_name(extended->node) +
                                               ", which was receiving a snapshot"});
  }
  if (const auto* omission = std::get_if<evidence::LeftUnchecked>(&event.detail))
    omissions_.push_back({event.at, event.where, {}, *omission});
  note_start_up(event);
  const auto& detail = event.detail;
  if (const auto* started = std::get_if<evidence::RunStarted>(&detail)) {
    terms_ = started->terms;
    start_ = event.at;
    nodes_ = started->nodes;
    if (started->checks) named_checks_ = *started->checks;
    reports_leader_ = started->offered && std::ranges::contains(*started->offered, "leader");
  } else if (std::holds_alternative<evidence::StepFired>(detail)) {
    first_step_ = first_step_.value_or(event.at);
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&detail)) {
    begin_fault(*fault, event);
  } else if (const auto* healed = std::get_if<evidence::FaultEnded>(&detail)) {
    if (const auto open = open_faults_.find(healed->id); open != open_faults_.end()) {
      faults_[open->second].error = healed->error;
      faults_[open->second].is_misaimed = healed->misaimed;
    }
    end_fault(healed->id, event.at);
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&detail)) {
    begin_outage({{event.at}, event.where, killed->node, killed->how});
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&detail)) {
    begin_outage({{event.at}, event.where, exited->node, std::nullopt});
  } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&detail)) {
    const node::DiskEffect effect = disk->report.effect;
    if (effect == node::DiskEffect::lost) {
      const auto cut_it = [disk](const Outage& one) {
        return one.node == disk->node && one.how == node::ProcessEnd::power_lost;
      };
      const auto cause = std::find_if(outages_.rbegin(), outages_.rend(), cut_it);
      if (cause != outages_.rend()) cause->has_lost_data = true;
    }
    if (effect == node::DiskEffect::failed || effect == node::DiskEffect::full)
      begin_outage(
          {{event.at}, event.where, disk->node, /*how=*/std::nullopt, /*process_ended=*/false});
  } else if (const auto* process = std::get_if<evidence::NodeStarted>(&detail)) {
    for (const std::size_t outage : open_outages_[process->node])
      outages_[outage].restarted_at = std::min(outages_[outage].restarted_at, event.at);
  } else if (const auto* ready = std::get_if<evidence::NodeReady>(&detail)) {
    for (const std::size_t outage : std::exchange(open_outages_[ready->node], {}))
      outages_[outage].to = event.at;
  }
}

void Incidents::note_start_up(const evidence::FaultEvent& event) {
  if (std::holds_alternative<evidence::RunStarted>(event.detail)) all_ready_ = event.at;
  const auto* outcome = std::get_if<evidence::Expectation>(&event.detail);
  if (outcome != nullptr && outcome->ends_forming())
    started_up_ = std::max(all_ready_, event.at - raft::Duration(outcome->span_us));
  if (started_up_) return;
  if (std::holds_alternative<evidence::NodeReady>(event.detail)) all_ready_ = event.at;
  if (std::holds_alternative<evidence::StepFired>(event.detail)) started_up_ = event.at;
}

void Incidents::begin_fault(const evidence::FaultStarted& fault,
                            const evidence::FaultEvent& event) {
  end_fault(fault.id, event.at);
  const bool lasts = fault.traits().lasts();
  const auto* clock = fault.machine ? std::get_if<node::SetClock>(&*fault.machine) : nullptr;
  if (lasts) open_faults_[fault.id] = faults_.size();
  faults_.push_back(
      {{event.at, lasts ? raft::Time::max() : event.at},
       event.where,
       fault.action.empty() ? fault.word() : fault.action,
       fault.rule || fault.targets.empty() ? "" : evidence::names_of_nodes(fault.targets),
       lasts,
       !fault.process.empty(),
       clock == nullptr ? std::nullopt : std::optional(*clock),
       clock != nullptr || only_delays(fault),
       fault.rule ? std::vector<raft::NodeId>() : fault.targets,
       fault.fault == evidence::FaultStarted::kRecovery,
       fault.backed_up_at,
       fault.fault == evidence::FaultStarted::kMaintenance});
  faults_.back().is_negligible = is_negligible(fault);
}

void Incidents::end_fault(const std::string& id, raft::Time at) {
  if (const auto open = open_faults_.extract(id)) faults_[open.mapped()].to = at;
}

// The exit that follows a kill, and a further disk error, add nothing.
void Incidents::begin_outage(Outage outage) {
  std::vector<std::size_t>& open = open_outages_[outage.node];
  if (!outage.how && !open.empty() &&
      (outages_[open.back()].process_ended || !outage.process_ended)) {
    return;
  }
  open.push_back(outages_.size());
  outages_.push_back(outage);
}

void Incidents::on_node(const evidence::NodeEvent& event) {
  if (const auto* started = std::get_if<evidence::Started>(&event.detail))
    election_timeout_ = std::max(election_timeout_, started->election_timeout_max);
  const auto insert = [&event]<class Detail>(std::vector<Report<Detail>>& all,
                                             const Detail& detail) {
    all.insert(std::ranges::upper_bound(all, event.at, {}, &Report<Detail>::at),
               {event.at, event.where, event.node, detail});
  };
  if (const auto* named = std::get_if<evidence::NamedMembers>(&event.detail))
    insert(member_lists_, *named);
  if (const auto* noticed = std::get_if<evidence::Noticed>(&event.detail))
    insert(notices_, noticed->what);
  if (event.role == raft::Role::leader &&
      std::holds_alternative<evidence::RoleChanged>(event.detail)) {
    elections_.insert(std::ranges::upper_bound(elections_, event.at, {}, &Election::at),
                      {event.at, event.where, event.node, event.term});
  }
}

bool Incidents::was_asked_for(std::string_view check) const {
  return std::ranges::contains(named_checks_, check);
}

raft::Time Incidents::stable_since(raft::Time at) const {
  raft::Time since = start_;
  const auto consider = [&](const Interval& one) {
    if (one.from <= at) since = std::max(since, std::min(one.to, at));
  };
  for (const Fault& fault : faults_) {
    if (fault.is_negligible) continue;
    // Of the clock faults, only a slow one makes timers fire late.
    if (!fault.clock || fault.clock->rate < squall::Rate{}) consider(fault);
  }
  std::ranges::for_each(outages_, consider);
  for (const Election& election : elections_)
    consider({election.at, election.at});
  return since;
}

const Incidents::Fault* Incidents::recovery_before(raft::Time at) const {
  const Fault* latest = nullptr;
  for (const Fault& fault : faults_)
    if (fault.is_recovery && fault.from <= at) latest = &fault;
  return latest;
}

std::string Incidents::clock(raft::Time at, int digits) const {
  return fmt::format("{:.{}f} s", squall::in_seconds(at - start_), digits);
}

}  // namespace replay
