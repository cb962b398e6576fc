// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/interpreter.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/run/describe.h"

namespace run {
namespace {

constexpr scenario::Duration kReadyTimeout{30'000'000};
// Steps that take no time, such as a million times `heal: all`, make a pause after so many turns:
// the cluster goes on, signals are served, and the time limit is reached.
constexpr unsigned kTurnsAtOnce = 200;
constexpr scenario::Duration kBreather{10'000};

void keep_earlier(std::optional<raft::Time>& earliest, std::optional<raft::Time> at) {
  if (at && (!earliest || *at < *earliest)) earliest = at;
}

}  // namespace

Interpreter::Interpreter(const scenario::Scenario& scenario, Origin origin)
    : scenario_(scenario), origin_(std::move(origin)), context_(scenario) {
  add_steps(scenario.steps);
}

void Interpreter::add_steps(const std::vector<scenario::Step>& steps) {
  number_steps(steps);
  frames_.push_back({&steps, 0, 0});
  idle_since_.reset();
}

void Interpreter::number_steps(const std::vector<scenario::Step>& steps) {
  for (const scenario::Step& step : steps) {
    const int next = static_cast<int>(step_numbers_.size()) + 1;
    step_numbers_[&step] = next;
    if (const auto* repeat = std::get_if<scenario::RepeatStep>(&step.action))
      number_steps(repeat->steps);
  }
}

Output Interpreter::start(raft::Time now) {
  context_.set_now(now);
  RunStarted started{scenario_.name,    scenario_.seed, origin_.cluster, scenario_.cluster.nodes,
                     origin_.run_again, origin_.commit, std::nullopt,    "squall-node"};
  if (!scenario_.checks.empty()) started.checks = scenario_.checks;
  context_.record(std::move(started));
  for (raft::NodeId node : context_.view().all()) {
    context_.start(node);
    starting_[node] = now;
  }
  return context_.release_output();
}

Output Interpreter::on_event(const cluster::Event& event, raft::Time now) {
  context_.set_now(now);
  if (const auto* message = std::get_if<cluster::NodeMessage>(&event)) {
    on_node_message(*message);
  } else if (const auto* exited = std::get_if<cluster::NodeExited>(&event)) {
    on_node_exited(*exited);
  } else if (const auto* report = std::get_if<cluster::NetworkReport>(&event)) {
    on_network_report(*report);
  } else if (std::holds_alternative<cluster::Interrupted>(event)) {
    end(RunEnded::Reason::interrupted);
  }
  advance();
  return context_.release_output();
}

Output Interpreter::stop(RunEnded::Reason reason, raft::Time now) {
  context_.set_now(now);
  if (reason == RunEnded::Reason::time_limit) {
    context_.record(Expectation{
        step_ ? step_numbers_.at(step_) : 0, step_ ? step_->line : 0,
        fmt::format("the scenario ends within its time_limit, {}",
                    scenario::duration_text(scenario_.time_limit)),
        false,
        step_ ? fmt::format("the current step was: {}", describe(*step_)) : "no step was running",
        Expectation::About::scenario});
  }
  end(reason);
  return context_.release_output();
}

std::optional<raft::Time> Interpreter::wake_at() const {
  std::optional<raft::Time> earliest = context_.wake_at();
  keep_earlier(earliest, context_.clients_wake_at());
  const std::optional<raft::Time> step = running_ ? running_->wake_at() : std::nullopt;
  if (context_.now() < next_steps_at_) {
    keep_earlier(earliest, next_steps_at_);
  } else {
    keep_earlier(earliest, step);
  }
  for (const auto& [node, since] : starting_)
    keep_earlier(earliest, since + kReadyTimeout);
  return earliest;
}

Counts Interpreter::counts() {
  return context_.workload() ? context_.workload()->counts() : Counts{};
}

void Interpreter::on_node_message(const cluster::NodeMessage& event) {
  if (const auto* ready = std::get_if<node::Ready>(&event.message)) {
    const bool is_current = event.incarnation == context_.view().at(event.node).incarnation;
    if (is_current) on_ready(event.node, *ready);
  } else if (const auto* accepted = std::get_if<node::Accepted>(&event.message)) {
    context_.submissions().on_accepted(*accepted);
  } else if (const auto* reply = std::get_if<node::ClientReply>(&event.message)) {
    on_client_reply(event.node, *reply);
  } else if (const auto* status = std::get_if<node::Status>(&event.message)) {
    if (context_.view().on_status(*status)) context_.record(LeaderSeen{event.node, status->term});
  } else if (const auto* logged = std::get_if<node::Logged>(&event.message)) {
    context_.view().on_logged(event.node, logged->event);
  } else if (const auto* answer = std::get_if<node::Answer>(&event.message)) {
    if (running_) running_->on_answer(event.node, *answer, context_);
  } else if (const auto* changed = std::get_if<node::MachineChanged>(&event.message)) {
    context_.faults().on_confirmed(changed->id);
  }
}

// `go` arms the node's timers. At the beginning all nodes get it at the same time, once all are
// ready; a restarted node gets it at once.
void Interpreter::on_ready(raft::NodeId node, const node::Ready& ready) {
  starting_.erase(node);
  context_.record(NodeReady{node, ready.incarnation, ready.pid});
  context_.on_ready(node);
  if (phase_ != Phase::booting) context_.send(node, node::Go{});
}

void Interpreter::on_client_reply(raft::NodeId node, const node::ClientReply& reply) {
  if (phase_ == Phase::over) return;
  if (const auto* error = std::get_if<node::ClientError>(&reply.outcome)) {
    context_.view().on_error_reply(*error);
  } else {
    context_.view().on_acknowledged(node, context_.now());
  }
  context_.with_clients([&](ClientOutput& out) {
    if (context_.workload()) context_.workload()->on_reply(node, reply, context_.now(), out);
    context_.submissions().on_reply(node, reply, context_.now(), out);
  });
  if (running_) running_->on_reply(node, reply, context_);
}

void Interpreter::on_node_exited(const cluster::NodeExited& event) {
  context_.record(NodeExited{event.node, event.incarnation, event.expected, event.exit_code,
                             event.signal, event.reason, event.hung});
  if (event.incarnation != context_.view().at(event.node).incarnation) return;
  starting_.erase(event.node);
  context_.on_exited(event.node);
  if (!event.expected) end(RunEnded::Reason::node_exited);
}

void Interpreter::on_network_report(const cluster::NetworkReport& event) {
  if (const auto* done = std::get_if<proxy::Done>(&event.report)) {
    context_.on_in_effect(done->id);
    context_.faults().on_confirmed(done->id);
  } else if (const auto* totals = std::get_if<proxy::Totals>(&event.report)) {
    context_.view().set_network_totals(totals->sums);
  } else if (const auto* seen = std::get_if<proxy::Seen>(&event.report)) {
    context_.view().on_seen(seen->watch);
  } else if (const auto* refused = std::get_if<proxy::Refused>(&event.report)) {
    throw evidence::HarnessError("the proxy refused a rule: " + refused->reason);
  }
}

void Interpreter::advance() {
  if (phase_ == Phase::over) return;
  context_.run_due();
  for (raft::NodeId node : context_.view().all()) {
    const NodeView& view = context_.view().at(node);
    if (view.up && !view.ready) starting_.try_emplace(node, context_.now());
  }
  check_readiness();
  if (context_.workload()) {
    context_.with_clients(
        [&](ClientOutput& out) { context_.workload()->on_wake(context_.now(), out); });
  }
  if (const auto& two = context_.view().two_leaders()) {
    record_outcome({false, "no term has two leaders", *two, Expectation::About::safety});
  }
  if (context_.now() < next_steps_at_) return;
  for (unsigned turns = 0; phase_ != Phase::over; ++turns) {
    if (turns == kTurnsAtOnce) {
      next_steps_at_ = context_.now() + kBreather;
      break;
    }
    if (!(phase_ == Phase::booting ? advance_boot() : advance_step())) break;
  }
}

bool Interpreter::advance_boot() {
  if (!starting_.empty()) return false;
  for (raft::NodeId node : context_.view().all())
    context_.send(node, node::Go{});
  if (context_.workload()) context_.workload()->run(context_.now());
  phase_ = Phase::stepping;
  return true;
}

bool Interpreter::advance_step() {
  if (running_) {
    lacked_quorum_ = lacked_quorum_ || !context_.view().has_quorum();
    if (!running_->advance(context_)) return false;
    const std::unique_ptr<RunningStep> over = std::move(running_);
    if (over->outcome) record_outcome(*over->outcome);
    if (phase_ == Phase::finishing) end(RunEnded::Reason::completed);
    if (std::exchange(waits_for_when_, false) && phase_ == Phase::stepping) begin_action();
    return true;
  }
  if (begin_next_step()) return true;
  if (open_) {
    idle_since_ = idle_since_.value_or(context_.now());
    return false;
  }
  phase_ = Phase::finishing;
  step_ = nullptr;
  running_ = begin_finish(context_);
  return true;
}

bool Interpreter::begin_next_step() {
  while (!frames_.empty()) {
    Frame& frame = frames_.back();
    if (frame.next == frame.steps->size()) {
      if (frame.rounds_left == 0) {
        frames_.pop_back();
      } else {
        frame.next = 0;
        --frame.rounds_left;
      }
      continue;
    }
    step_ = &(*frame.steps)[frame.next++];
    lacked_quorum_ = false;
    const int number = step_numbers_.at(step_);
    context_.record(StepFired{number, describe(*step_)});
    if (step_->when) {
      running_ = begin_when(*step_->when, number, context_);
      waits_for_when_ = true;
      return true;
    }
    if (begin_action()) return true;
  }
  return false;
}

bool Interpreter::begin_action() {
  if (const auto* repeat = std::get_if<scenario::RepeatStep>(&step_->action)) {
    if (repeat->times > 0 && !repeat->steps.empty()) {
      frames_.push_back({&repeat->steps, 0, repeat->times - 1});
    }
    return false;
  }
  std::visit(
      [&](const auto& step) {
        if constexpr (!std::is_same_v<std::decay_t<decltype(step)>, scenario::RepeatStep>) {
          running_ = begin(step, step_numbers_.at(step_), context_);
        }
      },
      step_->action);
  return true;
}

void Interpreter::check_readiness() const {
  for (const auto& [node, since] : starting_) {
    if (context_.now() < since + kReadyTimeout) continue;
    throw evidence::HarnessError(fmt::format("{} did not become ready within {} of its start",
                                             node::node_name(node),
                                             scenario::duration_text(kReadyTimeout)));
  }
}

void Interpreter::record_outcome(Outcome outcome) {
  const bool late = !outcome.met && outcome.about == Expectation::About::time;
  if (late && outcome.needs_quorum && lacked_quorum_) {
    outcome.observed += "; meanwhile, no quorum was connected";
    outcome.about = Expectation::About::scenario;
  }
  context_.record(Expectation{step_ ? step_numbers_.at(step_) : 0, step_ ? step_->line : 0,
                              outcome.text, outcome.met, outcome.observed, outcome.about});
  if (!outcome.met) end(RunEnded::Reason::expectation_failed);
}

void Interpreter::end(RunEnded::Reason reason) {
  if (phase_ == Phase::over) return;
  phase_ = Phase::over;
  if (running_) running_->give_up(context_);
  running_.reset();
  starting_.clear();
  context_.faults().abandon();
  context_.with_clients([&](ClientOutput& out) {
    if (context_.workload()) {
      context_.workload()->pause();
      context_.workload()->give_up(context_.now(), out);
    }
    context_.submissions().give_up(context_.now(), out);
  });
  context_.record(RunEnded{reason});
}

}  // namespace run
