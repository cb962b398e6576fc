// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/interpreter.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "node/output/crash.h"
#include "node/output/crash_identity.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/conditions/resource_limits.h"
#include "orchestrator/run/conditions/thresholds.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

constexpr scenario::Duration kReadyTimeout{30'000'000};
// Steps that take no time, such as a million times `heal: all`, make a pause after so many turns:
// the cluster goes on, signals are served, and the time limit is reached.
constexpr unsigned kTurnsAtOnce = 500;
constexpr scenario::Duration kBreather{10'000};

}  // namespace

Interpreter::Interpreter(const scenario::Scenario& scenario, Origin origin)
    : scenario_(scenario),
      origin_(std::move(origin)),
      context_(scenario),
      resources_(scenario.cluster.settings.raft.election_timeout_min),
      ready_timeout_(kReadyTimeout),
      forming_limit_(forming_limit(scenario)) {
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    if (!kind->speaks.is_polled) continue;
    polled_roles_.emplace(scenario::first_configuration(scenario.cluster));
    // The host of the server says better why it is not ready.
    ready_timeout_ =
        std::max(ready_timeout_, kReadyTimeout + 2 * kind->server().spec.ready_timeout);
  }
}

void Interpreter::keep_open(bool open) {
  open_ = open;
  finishes_at_once_ = true;
  // The player's steps may have any condition.
  context_.measurements().set_needed();
  context_.failed_operations().set_needed();
}

bool Interpreter::is_moot(const scenario::Step& step) {
  if (const auto* heal = std::get_if<scenario::HealStep>(&step.action))
    return !heal->id.empty() && context_.faults().rounds_of(heal->id).empty();
  const auto* restart = std::get_if<scenario::RestartStep>(&step.action);
  const auto is_up = [this](raft::NodeId node) {
    return context_.view().is_running(node) && !context_.faults().lacks_process(node);
  };
  return restart != nullptr && restart->target.kind == scenario::Target::Kind::nodes &&
         std::ranges::all_of(restart->target.nodes, is_up);
}

void Interpreter::add_steps(const std::vector<scenario::Step>& steps) {
  context_.number_steps(steps);
  running_ = begin_steps(steps);
  idle_since_.reset();
}

Output Interpreter::start(raft::Time now) {
  context_.set_now(now);
  started_at_ = now;
  RunStarted started{scenario_.name,    scenario_.seed, origin_.cluster, scenario_.cluster.nodes,
                     origin_.run_again, origin_.commit, std::nullopt,    {}};
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario_)) {
    started.kind += (started.kind.empty() ? "" : ", ") + kind->name;
    if (kind != &scenario::default_kind()) started.offered = scenario::offered_by(scenario_);
  }
  if (!scenario_.checks.empty()) started.checks = scenario_.checks;
  if (scenario_.workload && !scenario_.workload->is_of_registers())
    started.workload = scenario::name_of(scenario_.workload->type);
  started.terms = scenario::terms_of(scenario_);
  started.system = origin_.system;
  started.settings = origin_.settings;
  if (!std::ranges::any_of(origin_.settings,
                           [](auto& one) { return one.starts_with("cluster.kind="); }))
    started.settings.append_range(scenario::kind_of(scenario_.cluster.settings).server().chosen);
  started.points = scenario_.points;
  if (scenario_.workload) started.clients_at = scenario_.workload->at;
  started.takes_requests = scenario::offers(scenario_, scenario::can::kRequests);
  context_.record(std::move(started));
  for (raft::NodeId node : context_.view().all()) {
    context_.start(node);
    starting_[node] = now;
    if (starts() != node::Starts::together) break;
  }
  going_ = starts() == node::Starts::joining;
  if (scenario_.tests) context_.start_client_host();
  context_.number_steps(scenario_.steps);
  if (!scenario_.steps.empty() && scenario::runs_while_starting(scenario_.steps.front())) {
    phase_ = Phase::striking;
    early_steps_ = 1;
    context_.mark("");
    running_ = begin_steps(std::span(scenario_.steps).first(early_steps_));
    advance();
  }
  Output output = context_.release_output();
  // A real process runs at once, and could pass the disk call at which a fault waits for it.
  if (origin_.cluster == "processes") {
    std::stable_partition(output.actions.begin(), output.actions.end(), [](const Action& action) {
      const auto* disk = std::get_if<OrderDisk>(&action);
      return disk != nullptr && std::holds_alternative<node::HaltAt>(disk->order);
    });
  }
  return output;
}

Output Interpreter::on_event(const cluster::Event& event, raft::Time now) {
  context_.set_now(now);
  if (scenario_.tests && on_client_host_event(event)) {
    // The view of the cluster has no place for it.
  } else if (const auto* message = std::get_if<cluster::NodeMessage>(&event)) {
    on_node_message(*message);
  } else if (const auto* exited = std::get_if<cluster::NodeExited>(&event)) {
    on_node_exited(*exited);
  } else if (const auto* report = std::get_if<cluster::NetworkReport>(&event)) {
    on_network_report(*report);
  } else if (const auto* disk = std::get_if<cluster::DiskNews>(&event)) {
    context_.on_disk_report(disk->node, disk->report);
  } else if (const auto* failed = std::get_if<cluster::ClerksFailed>(&event)) {
    conclude({.met = false,
              .text = std::string(node::kClerksWork),
              .observed = failed->reason,
              .about = Expectation::About::safety,
              .identity = failed->identity.empty() ? node::without_values(failed->reason)
                                                   : failed->identity});
  } else if (std::holds_alternative<cluster::Interrupted>(event)) {
    end(RunEnded::Reason::interrupted);
  }
  advance();
  return context_.release_output();
}

Output Interpreter::stop(RunEnded::Reason reason, raft::Time now) {
  context_.set_now(now);
  if (reason == RunEnded::Reason::time_limit) {
    const scenario::Step* step = context_.latest_step;
    StepResult late = impossible(
        fmt::format("the scenario ends within its time_limit, {}",
                    scenario::duration_text(scenario_.time_limit)),
        step ? fmt::format("the current step was: {}", describe(*step)) : "no step was running");
    late.step = step;
    record_outcome(late, context_);
  }
  end(reason);
  return context_.release_output();
}

bool Interpreter::skip_to_finish(raft::Time now) {
  if (phase_ != Phase::stepping) return phase_ == Phase::draining || phase_ == Phase::finishing;
  context_.set_now(now);
  context_.record(
      evidence::Decided{context_.number_of(context_.latest_step), "a signal ends the steps here"});
  if (running_) running_->give_up(context_);
  running_.reset();
  finishes_at_once_ = true;
  return true;
}

std::optional<raft::Time> Interpreter::wake_at() const {
  std::optional<raft::Time> earliest = earlier(context_.wake_at(), context_.clients_wake_at());
  if (context_.now() < next_steps_at_) {
    earliest = earlier(earliest, next_steps_at_);
  } else {
    if (running_) earliest = earlier(earliest, running_->wake_at());
    if (context_.tests()) earliest = earlier(earliest, context_.tests()->steps().wake_at());
  }
  for (const auto& [node, since] : starting_)
    earliest = earlier(earliest, since + ready_timeout_);
  return earliest;
}

raft::Duration Interpreter::time_to_form() const {
  const bool is_forming =
      forming_limit_ && (phase_ == Phase::striking || phase_ == Phase::booting ||
                         phase_ == Phase::joining || phase_ == Phase::forming);
  const unsigned turns = starts() == node::Starts::together ? 1 : scenario_.cluster.nodes;
  return is_forming ? turns * (ready_timeout_ + *forming_limit_) : context_.formed.took;
}

raft::Time Interpreter::time_is_up_at() const {
  const raft::Duration for_tests =
      context_.tests() ? context_.tests()->time_without_steps() : raft::Duration{};
  return started_at_ + time_to_form() + for_tests + scenario_.time_limit;
}

Counts Interpreter::counts() {
  return context_.workload() ? context_.workload()->counts() : Counts{};
}

bool Interpreter::on_client_host_event(const cluster::Event& event) {
  const auto* message = std::get_if<cluster::NodeMessage>(&event);
  const auto* disk = std::get_if<cluster::DiskNews>(&event);
  const auto* exited = std::get_if<cluster::NodeExited>(&event);
  const raft::NodeId host = message  ? message->node
                            : disk   ? disk->node
                            : exited ? exited->node
                                     : raft::NodeId{};
  if (host != node::kClientHost) return false;
  if (phase_ == Phase::over) return true;
  if (exited) throw evidence::HarnessError("the client host: " + exited->reason);
  if (message) context_.tests()->on_message(message->message);
  if (disk) context_.tests()->on_disk_report(disk->report);
  return true;
}

void Interpreter::on_node_message(const cluster::NodeMessage& event) {
  if (const auto* ready = std::get_if<node::Ready>(&event.message)) {
    const bool is_current = event.incarnation == context_.view().at(event.node).incarnation;
    if (is_current) on_ready(event.node, *ready);
  } else if (const auto* accepted = std::get_if<node::Accepted>(&event.message)) {
    context_.submissions().on_accepted(*accepted);
    context_.clerks().on_accepted(*accepted);
  } else if (const auto* reply = std::get_if<node::ClientReply>(&event.message)) {
    UnclearReplies* const unclear = context_.unclear_replies();
    if (unclear == nullptr) return on_client_reply(event.node, *reply);
    on_client_reply(event.node, unclear->settled(*reply, context_.now()));
    record_unclear_replies(false);
  } else if (const auto* status = std::get_if<node::Status>(&event.message)) {
    polled_roles_ ? on_polled_status(*status) : on_status(*status);
  } else if (const auto* seen = std::get_if<node::WireSeen>(&event.message)) {
    on_wire_message(event, *seen);
  } else if (const auto* logged = std::get_if<node::Logged>(&event.message)) {
    context_.view().events().on_logged(event.node, *logged);
  } else if (const auto* answer = std::get_if<node::Answer>(&event.message)) {
    if (running_) running_->on_answer(event.node, *answer, context_);
    if (context_.tests() == nullptr) return;
    for (RunningStep* step : context_.tests()->steps().running())
      step->on_answer(event.node, *answer, context_);
  } else if (const auto* changed = std::get_if<node::MachineChanged>(&event.message)) {
    context_.faults().on_confirmed(changed->id);
  } else if (const auto* sampled = std::get_if<node::Sampled>(&event.message)) {
    if (context_.sampler()) context_.sampler()->on_sampled(event.node, *sampled);
  } else if (const auto* maintained = std::get_if<node::Maintained>(&event.message)) {
    if (phase_ != Phase::over) context_.maintenance().on_maintained(*maintained);
  }
}

void Interpreter::on_status(const node::Status& status) {
  if (context_.view().on_status(status)) context_.record(LeaderSeen{status.node, status.term});
}

void Interpreter::on_polled_status(const node::Status& polled) {
  context_.view().groups().on_status(polled);
  const node::Status numbered = polled_roles_->numbered(polled);
  context_.view().set_sees_members(polled_roles_->knows_members());
  WireView* const wire = context_.roles_on_wire();
  if (wire == nullptr) return on_status(numbered);
  wire->on_status(polled);
  wire->look_at_silence(polled.node, context_.now(), context_.scaled(kSilenceOfDeposed));
  context_.view().on_configuration(numbered);
  on_status(wire->completed(numbered));
}

void Interpreter::on_wire_message(const cluster::NodeMessage& event, const node::WireSeen& seen) {
  const NodeView& known = context_.view().at(event.node);
  if (!known.up || known.incarnation != event.incarnation) return;
  if (!seen.is_sent && static_cast<node::WireType>(seen.type) == node::WireType::install_snapshot)
    context_.view().on_snapshot_chunk(event.node, context_.now());
  context_.view().groups().on_message(event.node, seen);
  WireView* const wire = context_.roles_on_wire();
  if (wire == nullptr) return;
  for (node::Accepted accepted : wire->on_message(event.node, seen, context_.now())) {
    context_.submissions().on_accepted(accepted);
    if (const Clerk* clerk = context_.clerks().find(accepted.client))
      accepted.request = clerk->client.request();
    context_.clerks().on_accepted(accepted);
  }
  node::Status status;
  status.node = event.node;
  status.incarnation = event.incarnation;
  status.configuration =
      known.status ? known.status->configuration : context_.view().configuration();
  on_status(wire->completed(std::move(status)));
  frozen_voters_.on_message(event.node, seen, context_);
}

// `go` arms the node's timers. At the beginning all nodes get it at the same time, once all are
// ready; a restarted node gets it at once.
void Interpreter::on_ready(raft::NodeId node, const node::Ready& ready) {
  starting_.erase(node);
  context_.record(NodeReady{node, ready.incarnation, ready.pid});
  context_.on_ready(node);
  was_ready_[node] = ready.incarnation;
  if (going_) return context_.send(node, node::Go{});
  const ClusterView& view = context_.view();
  going_ = std::ranges::all_of(view.all(), [&](raft::NodeId each) {
    return was_ready_.contains(each) && was_ready_.at(each) == view.at(each).incarnation;
  });
  for (const raft::NodeId each : view.all()) {
    if (going_ && view.at(each).ready) context_.send(each, node::Go{});
  }
}

void Interpreter::record_unclear_replies(bool is_end) {
  if (context_.unclear_replies() == nullptr || phase_ == Phase::over) return;
  for (const auto& line : context_.unclear_replies()->take_lines(context_.now(), is_end))
    context_.record(line);
}

void Interpreter::on_client_reply(raft::NodeId node, const node::ClientReply& reply) {
  if (phase_ == Phase::over) return;
  if (reply.client == evidence::ServiceProbed::kClient && context_.probe())
    return context_.probe()->on_reply(node, reply, false);
  const auto* error = std::get_if<node::ClientError>(&reply.outcome);
  if (error != nullptr) context_.failed_operations().on_error_reply(*error, context_.now());
  if (context_.wire() != nullptr) context_.wire()->on_reply(node, reply);
  // A read that may be stale needs no quorum, so it shows none.
  const bool counts_reads =
      context_.known_writes() == nullptr ||
      checks::can_rely_on(checks::on::kFreshReads, scenario::terms_of(scenario_));
  if (error == nullptr && counts_reads) context_.view().on_acknowledged(node, context_.now());

  context_.with_clients([&](ClientOutput& out) {
    if (context_.workload()) context_.workload()->on_reply(node, reply, context_.now(), out);
    if (context_.probe()) context_.probe()->on_reply(node, reply, !out.history.empty());
    context_.clerks().on_reply(node, reply, context_.now(), out);
    context_.submissions().on_reply(
        node, reply, context_.now(), out,
        context_.wire() ? std::optional(context_.wire()->last_index_of_leader()) : std::nullopt);
    const auto is_write = [](const evidence::Operation& one) {
      return one.phase == evidence::Operation::Phase::ok && one.op != node::OpKind::get;
    };
    if (!counts_reads && std::ranges::any_of(out.history, is_write))
      context_.view().on_acknowledged(node, context_.now());
  });
  if (running_) running_->on_reply(node, reply, context_);
  if (context_.tests() == nullptr) return;
  for (RunningStep* step : context_.tests()->steps().running())
    step->on_reply(node, reply, context_);
}

void Interpreter::on_node_exited(const cluster::NodeExited& event) {
  const bool may_be_set_up_wrongly = forming_limit_ && was_ready_.empty() && event.incarnation > 1;
  if (may_be_set_up_wrongly && !event.expected && event.disk == node::DiskExcuse::none) {
    throw evidence::HarnessError(fmt::format(
        "no node has ever been ready, and {} ended with {}: {}", node::node_name(event.node),
        evidence::how_ended(event.exit_code, event.signal), event.reason));
  }
  NodeExited exited{event.node,    event.incarnation, event.expected,   event.exit_code,
                    event.signal,  event.reason,      event.hung,       event.disk,
                    event.crashed, event.identity,    event.in_livelock};
  // Only a host names the end of its program.
  if (exited.identity.empty())
    exited.identity = node::identity_of_crash(event.reason, event.exit_code, event.signal);
  context_.record(std::move(exited));
  if (event.incarnation != context_.view().at(event.node).incarnation) return;
  starting_.erase(event.node);
  context_.on_exited(event.node);
  context_.view().set_stopped_by(event.node, event.disk);
  if (!event.expected && event.disk == node::DiskExcuse::none) end(RunEnded::Reason::node_exited);
}

void Interpreter::on_network_report(const cluster::NetworkReport& event) {
  if (const auto* done = std::get_if<proxy::Done>(&event.report)) {
    context_.on_in_effect(done->id);
    context_.faults().on_confirmed(done->id);
  } else if (const auto* totals = std::get_if<proxy::Totals>(&event.report)) {
    context_.on_network_totals(*totals);
  } else if (const auto* seen = std::get_if<proxy::Seen>(&event.report)) {
    context_.view().on_seen(seen->watch);
  } else if (const auto* refused = std::get_if<proxy::Refused>(&event.report)) {
    throw evidence::HarnessError("the proxy refused a rule: " + refused->reason);
  }
}

void Interpreter::advance() {
  if (phase_ == Phase::over) return;
  // A test can fail on a fault that is not confirmed yet. Wait, so that the fault gets logged.
  if (scenario_.tests && context_.tests()->has_failed() && context_.faults().is_settled(""))
    return end(RunEnded::Reason::violation);
  // A pause that ends now has held its node up until now.
  for (auto& [node, since] : starting_) {
    if (context_.faults().is_paused(node)) since = context_.now();
  }
  context_.run_due();
  for (raft::NodeId node : context_.view().all()) {
    const NodeView& view = context_.view().at(node);
    if (view.up && !view.ready) starting_.try_emplace(node, context_.now());
    if (starting_.contains(node) && context_.faults().slow_disk_of(node).active)
      starting_[node] = context_.now();
  }
  check_readiness();
  context_.with_clients([&](ClientOutput& out) {
    if (context_.workload()) context_.workload()->on_wake(context_.now(), out);
    context_.clerks().on_wake(context_.now(), out);
    context_.submissions().give_up_old(context_.now(), out);
  });
  check_invariants();
  if (context_.now() < next_steps_at_) return;
  context_.turns_left = kTurnsAtOnce;
  while (advance_phase()) {
  }
  frozen_voters_.update(context_);
  if (context_.turns_left == 0) next_steps_at_ = context_.now() + kBreather;
}

void Interpreter::check_invariants() {
  const auto violated = [this](const std::string& invariant, const std::string& how) {
    conclude({false, invariant, how, Expectation::About::safety, false, {}, context_.latest_step});
  };
  const Workload* workload = context_.workload();
  // A scenario that leaves out election_safety wants to see the consequences of two leaders.
  const auto& two = context_.view().two_leaders();
  if (two && context_.roles_on_wire() == nullptr &&
      checks::has_check_about(scenario_.checks, checks::about::kLeaders)) {
    violated("no term has two leaders", *two);
  } else if (workload && workload->model().violation()) {
    violated(workload->model().invariant(), *workload->model().violation());
  }
}

bool Interpreter::advance_phase() {
  switch (phase_) {
    case Phase::striking:
      return advance_strike();
    case Phase::booting:
      return advance_boot();
    case Phase::joining:
      return advance_joining();
    case Phase::forming:
      return advance_forming();
    case Phase::preparing:
      return advance_preparing();
    case Phase::stepping:
    case Phase::draining:
    case Phase::finishing:
      return advance_step();
    case Phase::over:
      break;
  }
  return false;
}

// What follows the steps heals all faults and starts all nodes. A fault that the file gives a time
// lasts that long first. If the time_limit does not allow that, the run cannot pass.
bool Interpreter::awaits_timed_faults() {
  const std::optional<raft::Time> end = context_.end_of_timed_faults();
  if (!end) return false;
  if (*end < time_is_up_at()) return true;
  const auto rest = std::chrono::ceil<std::chrono::milliseconds>(*end - context_.now());
  record_outcome(impossible(fmt::format("the faults end within the time_limit, {}",
                                        scenario::duration_text(scenario_.time_limit)),
                            fmt::format("one would last for {} after the last step; raise "
                                        "time_limit, or leave out its duration or restart_after",
                                        scenario::duration_text(rest))),
                 context_);
  return false;
}

bool Interpreter::advance_strike() {
  if (running_ && !running_->advance(context_)) return false;
  const Running over = std::move(running_);
  if (over && over->outcome) conclude(*over->outcome);
  if (phase_ == Phase::over || awaits_timed_faults()) return false;
  context_.faults().heal_all();
  phase_ = Phase::booting;
  return true;
}

// A node that a fault has ended waits for the first processes of the others. If those cannot start,
// the kind is set up wrongly, which a second process would report as a crash.
bool Interpreter::advance_boot() {
  if (!starting_.empty()) return false;
  for (const raft::NodeId node : context_.view().all()) {
    if (context_.view().is_running(node) || context_.view().is_given_up(node)) continue;
    const raft::NodeId before{node.value - 1};
    if (starts() == node::Starts::joining && joined_ < before) {
      joined_ = before;
      phase_ = Phase::joining;
      running_ = await_cluster(before);
      return true;
    }
    context_.start(node);
    starting_[node] = context_.now();
    if (starts() != node::Starts::together) break;
  }
  if (!starting_.empty()) return false;
  if (!going_) {
    conclude(impossible("all nodes start", "one has refused its damaged files"));
    return false;
  }
  if (forming_limit_) {
    phase_ = Phase::forming;
    running_ = await_cluster(context_.view().all().back());
  } else {
    begin_stepping();
  }
  return true;
}

node::Starts Interpreter::starts() const {
  return scenario::kind_of(scenario_.cluster.settings).server().spec.starts;
}

// A first node may commit nothing while it is alone, so the next one waits only for some elections.
Running Interpreter::await_cluster(raft::NodeId last) {
  constexpr raft::Duration kMinTimeToJoin = std::chrono::seconds(5);
  const raft::Duration time_to_join =
      std::max(kMinTimeToJoin, 3 * scenario_.cluster.settings.raft.election_timeout_max);
  const raft::Duration limit = last.value < scenario_.cluster.nodes
                                   ? std::min(time_to_join, forming_limit_.value())
                                   : forming_limit_.value();
  return scenario::offers(scenario_, scenario::can::kRequests)
             ? begin_forming(started_at_, limit, last, context_)
             : begin_quiet_start(limit, context_);
}

// Only the whole cluster counts as formed, so no outcome is recorded.
bool Interpreter::advance_joining() {
  if (!running_->advance(context_)) return false;
  running_.reset();
  phase_ = Phase::booting;
  return true;
}

bool Interpreter::advance_forming() {
  if (!running_->advance(context_)) return false;
  const Running over = std::move(running_);
  if (over->outcome) conclude(*over->outcome);
  // The cluster has acknowledged a write, so its messages should have shown an entry. If a survey
  // has found the entries, it is the server that is early.
  const node::RpcSpec::Mapping& mapping =
      scenario::kind_of(scenario_.cluster.settings).server().spec.wire.rpc.mapping;
  const bool has_mapped_entries =
      mapping.contains("append_entries") && mapping.at("append_entries").contains("entries");
  if (phase_ != Phase::over && context_.wire() && !has_mapped_entries &&
      scenario::offers(scenario_, scenario::can::kRequests) &&
      context_.view().configuration().voters.size() > 1 &&
      context_.wire()->last_index_of_leader() == raft::Index{})
    conclude(impossible("the steps can follow Raft on the wire", "no entry was decoded"));
  if (phase_ == Phase::over) return false;
  if (!over->outcome) context_.formed.took = context_.now() - started_at_;
  // In production a cluster is days old when it loses power, and the kernel has long written its
  // first files. A server that never syncs would otherwise forget even its members, and no client
  // would see the writes that it has lost.
  context_.write_back();
  if (context_.tests() == nullptr) {
    begin_stepping();
    return true;
  }
  context_.tests()->begin_first();
  running_ = await_tests();
  phase_ = Phase::preparing;
  return true;
}

bool Interpreter::advance_preparing() {
  if (!running_->advance(context_)) return false;
  if (context_.tests()->has_given_up()) {
    conclude(impossible("the first test command passes", "it does not"));
    return false;
  }
  context_.tests()->begin_drivers();
  begin_stepping();
  return true;
}

void Interpreter::begin_stepping() {
  running_ = begin_steps(std::span(scenario_.steps).subspan(early_steps_));
  if (context_.workload()) context_.workload()->run(context_.now());
  if (context_.sampler()) context_.sampler()->begin(context_.now());
  if (context_.probe()) context_.probe()->set_active(true);
  phase_ = Phase::stepping;
  context_.mark("");
}

bool Interpreter::advance_step() {
  context_.measurements().look(context_.view(), context_.now());
  if (context_.tests()) context_.tests()->steps().advance();
  if (running_ && !running_->advance(context_)) return false;
  const Running over = std::move(running_);
  if (phase_ == Phase::finishing) {
    for (const StepResult& threshold : thresholds_.judge_after_finish(context_))
      record_outcome(threshold, context_);
  }
  if (over && over->outcome) conclude(*over->outcome);
  if (phase_ == Phase::stepping && context_.tests() && !finishes_at_once_ &&
      context_.tests()->awaits_steps())
    return false;
  if (phase_ == Phase::stepping && open_) {
    idle_since_ = idle_since_.value_or(context_.now());
    return false;
  }
  if (phase_ == Phase::stepping) {
    if (!finishes_at_once_ && awaits_timed_faults()) return false;
    phase_ = Phase::draining;
    if (context_.tests()) context_.tests()->end_steps();
    context_.latest_step = nullptr;
    // The finish runs even after a missed threshold: it may show a violation of safety.
    if (!has_missed_premise_) {
      for (const StepResult& threshold : thresholds_.judge_after_steps(context_))
        record_outcome(threshold, context_);
      for (const StepResult& threshold :
           judge_resources(scenario_.thresholds, resources_.samples()))
        record_outcome(threshold, context_);
      running_ = await_due_operations(context_);
    }
  } else if (phase_ == Phase::draining) {
    phase_ = Phase::finishing;
    if (context_.probe()) context_.probe()->set_active(false);
    if (!has_missed_premise_) {
      for (const StepResult& threshold : judge_latency_thresholds(context_))
        record_outcome(threshold, context_);
    }
    running_ = begin_finish(context_);
  } else if (phase_ == Phase::finishing) {
    const Workload* workload = context_.workload();
    if (workload && workload->model().judged() > 0) {
      conclude({true, workload->model().invariant(),
                evidence::count(workload->model().judged(), "answer") + " checked",
                Expectation::About::safety});
    }
    end(RunEnded::Reason::completed);
  }
  return true;
}

void Interpreter::check_readiness() const {
  for (const auto& [node, since] : starting_) {
    if (context_.now() < since + ready_timeout_) continue;
    throw evidence::HarnessError(fmt::format("{} did not become ready within {} of its start",
                                             node::node_name(node),
                                             scenario::duration_text(ready_timeout_)));
  }
}

void Interpreter::conclude(const StepResult& outcome) {
  const bool is_missed_premise = record_outcome(outcome, context_);
  // A cluster that has lost a write, or is stuck, misses premises too. Only the finish tells.
  const bool may_be_a_symptom = !outcome.is_unsupported || outcome.is_unpromised;
  if (is_missed_premise && phase_ == Phase::stepping && !open_ && may_be_a_symptom) {
    finishes_at_once_ = has_missed_premise_ = true;
  } else if (!outcome.met) {
    end(RunEnded::Reason::expectation_failed);
  }
}

void Interpreter::end(RunEnded::Reason reason) {
  if (phase_ == Phase::over) return;
  record_unclear_replies(true);
  phase_ = Phase::over;
  context_.is_over = true;
  if (context_.probe()) context_.probe()->set_active(false);
  if (running_) running_->give_up(context_);
  running_.reset();
  if (context_.tests()) context_.tests()->end_steps();
  starting_.clear();
  context_.faults().abandon();
  if (context_.workload()) context_.workload()->pause(context_.now());
  context_.give_up_clients();
  context_.record(RunEnded{reason});
}

}  // namespace run
