// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/service_probe.h"

#include <algorithm>
#include <set>

#include "node/protocol/requests.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/run/conditions/measurements.h"
#include "orchestrator/run/run_context.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/workloads/workload.h"
#include "raft/assert.h"

namespace run {
namespace {

constexpr const char* kProbeClient = evidence::ServiceProbed::kClient;
constexpr int kProbesPerGrace = 8;
constexpr int kRoundsPerPeriod = 4;  // once a probe has failed

// The checks would take a probe in a log that they see for an entry that nobody asked for.
bool can_be_probed(const scenario::Scenario& scenario) {
  return scenario::offers(scenario, scenario::can::kRequests) &&
         !scenario::offers(scenario, scenario::can::kApplied) && !scenario::has_clerks(scenario) &&
         checks::has_check_about(scenario.checks, checks::about::kOutages);
}

bool limits_outages(const scenario::Scenario& scenario) {
  return scenario.thresholds.limit_outages() || has_condition<scenario::GapCondition>(scenario);
}

// A limit on outages passes only if the service was seen well within it.
raft::Duration period_of_probes(const scenario::Scenario& scenario) {
  constexpr int kProbesPerLimit = 4;
  constexpr int kMaxSpeedUp = 8;
  const raft::Duration usual = scenario::terms_of(scenario).service_grace(
                                   scenario.cluster.settings.raft.election_timeout_max) /
                               kProbesPerGrace;
  raft::Duration period = usual;
  std::vector<scenario::Threshold> limits = scenario.thresholds.outage;
  limits.append_range(scenario.thresholds.availability_gap);
  for (const scenario::Threshold& limit : limits) {
    if (limit.statistic != scenario::Threshold::Statistic::max) continue;
    period =
        std::min(period, raft::Duration(static_cast<std::int64_t>(limit.limit)) / kProbesPerLimit);
  }
  return std::max(period, usual / kMaxSpeedUp);
}

// It resembles the workload's requests, since a server may fail only those. Each node gets its own
// key, so that the probes of one round do not conflict.
node::Operation probe_like(node::OpKind kind, bool reads, raft::NodeId node, std::uint64_t number) {
  using node::OpKind;
  const std::string key = "squall_probe_" + node::node_name(node);
  const std::string value = reads ? "" : "p" + std::to_string(number);
  node::Operation probe;
  probe.kind = kind;
  if (kind == OpKind::txn) {
    probe.value = node::text_of(
        kind, node::RequestFields{.txn = {{.appends = !reads, .key = key, .element = value}}});
  } else if (kind == OpKind::add || kind == OpKind::read_set) {
    probe.key = key;
    probe.value = node::text_of(kind, node::RequestFields{.element = value});
  } else if (kind == OpKind::append) {
    probe.key = key + "_value";
    probe.value = ".";
  } else {
    probe.kind = reads ? OpKind::get : OpKind::put;
    probe.key = key + "_value";
    probe.value = value;
  }
  return probe;
}

}  // namespace

ServiceProbe::ServiceProbe(RunContext& run)
    : run_(run),
      can_read_(scenario::offers(run.scenario(), scenario::can::kRead)),
      can_probe_(can_be_probed(run.scenario())),
      period_(period_of_probes(run.scenario())) {
  const scenario::Scenario& scenario = run.scenario();
  if (!scenario.workload || !limits_outages(scenario)) return;
  // A rare class may not have had its first request when an outage begins.
  if (const workloads::Mix& mix = scenario.workload->mix; scenario.workload->is_of_registers()) {
    if (mix.read > 0 && can_read_) reads_.kind = node::OpKind::get;
    if (mix.append > 0) writes_.kind = node::OpKind::append;
    if (mix.put > 0) writes_.kind = node::OpKind::put;
  }
  if (scenario::has_remote_clients(scenario)) return;
  for (const raft::NodeId node :
       std::set(scenario.workload->at.begin(), scenario.workload->at.end())) {
    for (const Requests* all : {&writes_, &reads_})
      tied_.push_back({.reads = all->reads, .at = node, .kind = all->kind});
  }
}

ServiceProbe::Requests* ServiceProbe::tied_to(raft::NodeId node, bool reads) {
  const auto found = std::ranges::find_if(
      tied_, [&](const Requests& one) { return one.at == node && one.reads == reads; });
  return found == tied_.end() ? nullptr : &*found;
}

void ServiceProbe::set_active(bool is_active) {
  is_active_ = is_active && can_probe_;
  writes_.last_success = run_.now();
  reads_.last_success = run_.now();
  for (Requests& requests : tied_)
    requests.last_success = run_.now();
}

void ServiceProbe::on_request(raft::NodeId node, const node::ClientRequest& request) {
  constexpr std::size_t kMaxOpen = 50'000;  // a node need not answer
  const node::OpKind kind = request.operation.kind;
  const std::optional<replay::RequestClass> of = workloads::class_of(request.operation);
  if (!of) return;
  const bool reads = of->reads;
  if (open_.size() == kMaxOpen) open_.erase(open_.begin());
  open_.try_emplace({request.request, request.client},
                    Sent{.reads = reads,
                         .at = run_.now(),
                         .kind = kind,
                         .queue_class = of->queue.empty() ? "" : of->text()});
  if (run_.workload() == nullptr || !run_.workload()->has_client(request.client)) return;
  // No probe resembles a fetch, and a broker need not have registers to read.
  if (kind == node::OpKind::fetch) return;
  Requests& requests = reads ? reads_ : writes_;
  requests.kind = kind;
  // A queue may be deleted, or have its few replicas on the minority. So a probe must tell.
  if (!node::is_of_queue(kind)) requests.asked[node] = run_.now();
  if (Requests* tied = tied_to(node, reads)) tied->kind = kind;
}

void ServiceProbe::on_reply(raft::NodeId node, const node::ClientReply& reply,
                            bool has_ended_operation) {
  const auto open = open_.extract({reply.request, reply.client});
  const bool is_probe = reply.client == kProbeClient;
  const bool is_of_workload =
      run_.workload() != nullptr && run_.workload()->has_client(reply.client);
  if (!open || (!is_probe && !is_of_workload)) return;
  const Sent& sent = open.mapped();
  Requests& requests = sent.reads ? reads_ : writes_;
  const raft::Duration waited = run_.now() - sent.at;
  const bool is_late =
      is_probe ? waited > period_ / kRoundsPerPeriod
               : !has_ended_operation || waited > run_.scenario().workload.value().request_timeout;
  const auto* error = std::get_if<node::ClientError>(&reply.outcome);
  if (error == nullptr && (sent.is_for_tied || !is_probe)) on_served_tied(node, is_probe, sent);
  if (sent.is_for_tied) return;
  if (error == nullptr) return on_served(node, reply.client, sent, is_late);
  // The node has worked on such a request, and has turned it down for its content.
  const bool is_rejection =
      *error == node::ClientError::mismatch || *error == node::ClientError::malformed;
  if (is_probe || !is_rejection) return;
  const bool is_abort = sent.kind == node::OpKind::txn;
  if (!is_abort && is_late) return on_served(node, reply.client, sent, is_late);
  requests.asked.erase(node);
  // Unless a write has just succeeded, no conflict explains an abort. It then counts as the whole
  // cluster's answer, which postpones the probes of all nodes.
  const bool rival_has_committed = run_.now() < writes_.last_success + period_ / 2;
  if (!is_abort || rival_has_committed) return;
  for (const raft::NodeId each : run_.view().all())
    requests.asked[each] = run_.now();
}

void ServiceProbe::on_served(raft::NodeId node, const std::string& client, const Sent& sent,
                             bool is_late) {
  Requests& requests = sent.reads ? reads_ : writes_;
  raft::Time& next_late_line = requests.next_late_line[sent.queue_class];
  if (is_late && run_.now() >= next_late_line) {
    next_late_line = run_.now() + std::chrono::seconds(1);
    using Served = evidence::AnsweredLate::Served;
    run_.record(evidence::AnsweredLate{node, client, sent.reads ? Served::read : Served::write,
                                       sent.queue_class});
  } else if (client == kProbeClient && requests.open_round) {
    run_.record(evidence::ServiceProbed{.reads = sent.reads, .asked_at = sent.at, .served = true});
  }
  if (sent.kind == node::OpKind::ack) return;  // a broker need not replicate one
  requests.last_success = run_.now();
  requests.asked.clear();
  requests.open_round.reset();
}

void ServiceProbe::on_served_tied(raft::NodeId node, bool is_probe, const Sent& sent) {
  Requests* const requests = tied_to(node, sent.reads);
  if (requests == nullptr) return;
  if (is_probe) {
    run_.record(evidence::ServiceProbed{
        .reads = sent.reads, .asked_at = sent.at, .served = true, .node = node});
  }
  requests->last_success = run_.now();
  requests->open_round.reset();
}

// While the workload is stopped, the scenario may rely on unchanged logs. So only reads are probed
// then, and less often.
std::optional<raft::Time> ServiceProbe::due_at(const Requests& requests) const {
  const bool is_in_use =
      requests.kind && run_.workload() != nullptr && run_.workload()->is_at_work();
  const bool may_probe_in_rest = requests.reads && requests.at == raft::NodeId{};
  if (!is_active_ || (!is_in_use && !may_probe_in_rest)) return std::nullopt;
  if (!is_in_use) {
    if (!can_read_) return std::nullopt;
    const raft::Time quiet_until =
        std::max(writes_.last_success, reads_.last_success) + kProbesPerGrace / 2 * period_;
    return std::max(quiet_until, requests.open_round.value_or(raft::Time{}) + period_);
  }
  const bool is_healthy = !requests.open_round && requests.last_success >= requests.fast_until;
  if (is_healthy) return requests.last_success + period_;
  return requests.open_round.value_or(requests.last_success) + period_ / kRoundsPerPeriod;
}

bool ServiceProbe::needs_probe(raft::NodeId node, const Requests& requests) const {
  const bool was_asked =
      requests.asked.contains(node) && run_.now() < requests.asked.at(node) + period_ / 2;
  const bool can_answer =
      run_.view().is_running(node) && run_.view().at(node).ready && !run_.faults().is_paused(node);
  const bool is_meant = requests.at == raft::NodeId{} || requests.at == node;
  return is_meant && can_answer && !was_asked;
}

void ServiceProbe::begin_round(Requests& requests) {
  RAFT_ASSERT(is_active_);
  RAFT_ASSERT(requests.reads || requests.kind);  // a probe writes only where the workload does
  // After a rest of the clients, the last round says nothing about the time since.
  if (requests.open_round && run_.now() < *requests.open_round + 2 * period_) {
    run_.record(evidence::ServiceProbed{.reads = requests.reads,
                                        .asked_at = *requests.open_round,
                                        .served = false,
                                        .node = requests.at});
    requests.fast_until = run_.now() + 2 * period_;
  }
  requests.open_round = run_.now();
  for (const raft::NodeId node : run_.view().all()) {
    if (!needs_probe(node, requests)) continue;
    ++probes_;
    const node::OpKind kind = requests.kind.value_or(node::OpKind::get);
    const node::ClientRequest probe{.client = kProbeClient,
                                    .request = probes_,
                                    .operation = probe_like(kind, requests.reads, node, probes_)};
    on_request(node, probe);
    open_.at({probe.request, probe.client}).is_for_tied = requests.at != raft::NodeId{};
    run_.send(node, probe);
  }
}

void ServiceProbe::run_due() {
  for (Requests* requests : {&writes_, &reads_})
    if (due_at(*requests).value_or(raft::Time::max()) <= run_.now()) begin_round(*requests);
  for (Requests& requests : tied_)
    if (due_at(requests).value_or(raft::Time::max()) <= run_.now()) begin_round(requests);
}

std::optional<raft::Time> ServiceProbe::wake_at() const {
  std::optional<raft::Time> next = earlier(due_at(writes_), due_at(reads_));
  for (const Requests& requests : tied_)
    next = earlier(next, due_at(requests));
  return next;
}

}  // namespace run
