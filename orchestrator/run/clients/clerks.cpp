// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/clerks.h"

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "proxy/wire/utf8.h"

namespace run {

std::string value_text(const std::string& value) {
  constexpr std::size_t kShown = 60;
  if (value.size() <= kShown) return fmt::format("'{}'", value);
  return fmt::format("'{}...' ({} bytes)", squall::first_bytes(value, kShown), value.size());
}

std::string Clerk::state() const {
  if (!end && !accepted) return "it is open";
  if (!end) return fmt::format("it is open, accepted at index {}", accepted->log_index.value);
  if (!succeeded()) {
    return end->error ? fmt::format("it ended with the error {}", node::name_of(*end->error))
                      : "it got no answer";
  }
  const bool saw = end->op == node::OpKind::get || (end->op == node::OpKind::cas && !end->swapped);
  return fmt::format("{} answered {}{}", node::node_name(end->node),
                     saw ? value_text(end->value) : "ok",
                     end->log_index ? fmt::format(" at index {}", end->log_index->value) : "");
}

Clerks::Clerks(const scenario::Scenario& scenario) {
  settings_.nodes = scenario.cluster.nodes;
  settings_.request_timeout *= scenario::factor_of_limits(scenario);
  settings_.sessions = !scenario::kind_of(scenario.cluster.settings).speaks.gets_requests_once;
  settings_.numbers_attempts = scenario::numbers_attempts(scenario);
  if (scenario.workload) settings_.request_timeout = scenario.workload->request_timeout;
  settings_.through_proxy = scenario::has_remote_clients(scenario);
  settings_.has_clerk = scenario::has_clerks(scenario);
  settings_.deduplicates = scenario::offers(scenario, scenario::can::kDeduplicates);
  settings_.seed = scenario.seed;
}

Clerk& Clerks::named(const std::string& name) {
  if (const auto found = clerks_.find(name); found != clerks_.end()) return found->second;
  settings_.name = name;
  settings_.seed = raft::mix(settings_.seed + 1);
  return clerks_.emplace(name, Clerk{Client(settings_)}).first->second;
}

const Clerk* Clerks::find(const std::string& name) const {
  const auto found = clerks_.find(name);
  return found == clerks_.end() ? nullptr : &found->second;
}

void Clerks::on_history(const evidence::Operation& event) {
  if (!find(event.client)) return;
  Clerk& clerk = named(event.client);
  if (event.phase == evidence::Operation::Phase::invoke) {
    if (event.op != node::OpKind::get) written_keys_.insert(event.key);
    clerk.accepted.reset();
    clerk.end.reset();
  } else {
    clerk.end = event;
  }
}

void Clerks::on_accepted(const node::Accepted& accepted) {
  const Clerk* clerk = find(accepted.client);
  if (clerk && clerk->client.request() == accepted.request) {
    named(accepted.client).accepted = accepted;
  }
}

void Clerks::on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                      ClientOutput& out) {
  if (find(reply.client)) named(reply.client).client.on_reply(from, reply, now, out);
}

void Clerks::on_wake(raft::Time now, ClientOutput& out) {
  for (auto& [name, clerk] : clerks_)
    clerk.client.on_wake(now, out);
}

std::optional<raft::Time> Clerks::wake_at() const {
  std::optional<raft::Time> next;
  for (const auto& [name, clerk] : clerks_)
    next = earlier(next, clerk.client.wake_at());
  return next;
}

void Clerks::give_up(raft::Time now, ClientOutput& out) {
  for (auto& [name, clerk] : clerks_)
    clerk.client.give_up(now, out);
}

}  // namespace run
