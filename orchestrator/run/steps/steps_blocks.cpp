// SPDX-License-Identifier: Apache-2.0
// The steps that consist of other steps, and the keys that decide whether and when a step runs.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/conditions/conditions.h"
#include "orchestrator/run/election_time.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"
#include "orchestrator/scenario/kinds/unpromised.h"
#include "raft/assert.h"

namespace run {
namespace {

// The run may have left the course that the scenario describes, through no fault of the servers.
bool is_steered_loosely(const RunContext& context) {
  return scenario::is_steered_by_status(context.scenario()) ||
         context.view().has_frozen_timer_fired();
}

using Ended = std::optional<StepResult>;

bool has_failed(const Ended& outcome) {
  return outcome && !outcome->met;
}

// False only if the nodes have shown that one leader has led throughout, and none has ended.
bool may_have_failed_over(const RunContext& context) {
  const ClusterView& view = context.view();
  const scenario::NodeKind& kind = scenario::kind_of(context.scenario().cluster.settings);
  const bool sees_every_failover =
      !view.groups().has_several() && kind.server().spec.processes.size() == 1;
  const bool has_one_leader =
      view.leaders().size() == 1 && view.leaders().contains(view.term()) && view.leader();
  const bool has_no_end = std::ranges::all_of(view.all(), [&view](raft::NodeId node) {
    return view.is_running(node) && view.at(node).incarnation == 1;
  });
  return !(sees_every_failover && has_one_leader && has_no_end);
}

// Runs one step after another. next() chooses each from the outcome of the one before.
class Chain : public RunningStep {
 public:
  bool advance(RunContext& context) override {
    for (;;) {
      if (part_ && !part_ended_ && !part_->advance(context)) return false;
      part_ended_ = true;
      if (context.turns_left == 0) return false;
      --context.turns_left;
      part_ = next(part_ ? part_->outcome : Ended{}, context);
      part_ended_ = false;
      if (!part_) return true;
    }
  }
  std::optional<raft::Time> wake_at() const override {
    return is_busy() ? part_->wake_at() : std::nullopt;
  }
  void on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context) override {
    if (is_busy()) part_->on_reply(from, reply, context);
  }
  void on_answer(raft::NodeId from, const node::Answer& answer, RunContext& context) override {
    if (is_busy()) part_->on_answer(from, answer, context);
  }
  void give_up(RunContext& context) override {
    if (is_busy()) part_->give_up(context);
  }

 protected:
  // Null ends the chain. The first call has no outcome.
  virtual Running next(const Ended& last, RunContext& context) = 0;
  bool is_part_decided() const { return is_busy() && part_->is_decided(); }
  Running end(Ended last) {
    outcome = std::move(last);
    return nullptr;
  }

 private:
  bool is_busy() const { return part_ && !part_ended_; }

  Running part_;
  bool part_ended_ = false;
};

// One step of the file: its chance, its conditions, then its action.
class Turn final : public Chain {
 public:
  explicit Turn(const scenario::Step& step, const scenario::Condition* looking_back = nullptr)
      : step_(step), looking_back_(looking_back) {}

  bool advance(RunContext& context) override {
    if (!began_) began_ = context.now();
    lacked_quorum_ =
        lacked_quorum_ || !context.view().has_quorum() || context.faults().loses_everything();
    return Chain::advance(context);
  }
  bool is_decided() const override { return is_part_decided(); }

 private:
  enum class Stage : std::uint8_t { chance, only_if, unless, when, action };

  Running next(const Ended& last, RunContext& context) override {
    const int number = context.number_of(&step_);
    if (stage_ == Stage::chance && step_.if_supported &&
        !scenario::supports(context.scenario(), step_)) {
      context.record(evidence::Decided{number, "skipped: the kind does not support it"});
      return nullptr;
    }
    if (stage_ == Stage::chance) context.begin_draws(step_);
    if (stage_ == Stage::chance && !is_drawn(number, context)) return nullptr;
    if (stage_ == Stage::only_if || stage_ == Stage::unless) {
      if (last->met != (stage_ == Stage::only_if)) {
        context.record(evidence::Decided{number, "skipped: " + last->observed});
        return nullptr;
      }
    } else if (last && !conclude(*last, context)) {
      return nullptr;
    }
    if (enters(Stage::only_if) && step_.only_if) return begin_look(*step_.only_if, 0, context);
    if (enters(Stage::unless) && step_.unless) return begin_look(*step_.unless, 0, context);
    if (enters(Stage::when)) {
      context.latest_step = &step_;
      context.record(StepFired{number, describe(step_), moves_leader(context)});
      if (step_.when) return begin_when(*step_.when, number, context);
    }
    if (!enters(Stage::action)) return nullptr;
    if (looking_back_ != nullptr) context.look_back().begin(*looking_back_, context);
    return std::visit([&](const auto& action) { return begin(action, number, context); },
                      step_.action);
  }

  bool moves_leader(const RunContext& context) const {
    return (context.wire() && std::holds_alternative<scenario::ElectStep>(step_.action)) ||
           std::holds_alternative<scenario::TransferStep>(step_.action) ||
           std::holds_alternative<scenario::MembersStep>(step_.action);
  }

  // False if the step has been there.
  bool enters(Stage stage) { return std::exchange(stage_, std::max(stage_, stage)) < stage; }

  bool is_drawn(int number, RunContext& context) const {
    if (!step_.chance) return true;
    const bool runs = static_cast<double>(context.random().below(1'000'000)) < *step_.chance * 1e4;
    context.record(evidence::Decided{
        number, fmt::format("{} by its chance of {}%", runs ? "taken" : "skipped", *step_.chance)});
    return runs;
  }

  // A scenario's own timeouts may not suit an election timeout of many seconds from --set. With
  // one below a second, its author demands this speed.
  bool election_takes_longer(const RunContext& context) const {
    const raft::Duration waited = context.now() - *began_;
    return !context.view().leader() && waited >= std::chrono::seconds(1) &&
           waited < time_to_elect(context.scenario().cluster);
  }

  bool has_slowed_a_follower(const RunContext& context) const {
    return std::ranges::any_of(context.view().all(), [&](raft::NodeId node) {
      return context.view().at(node).slow_answer_at >= *began_;
    });
  }

  // No other seed would help, so a suite skips the scenario.
  void excuse_by_promises(StepResult& unmet, const RunContext& context) const {
    const Disturbances& past = context.disturbances();
    const raft::Time settling_since = context.now() - time_to_elect(context.scenario().cluster);
    const std::string_view why = scenario::why_unpromised(
        context.scenario(), step_,
        {.is_answered = !unmet.needs_quorum,
         .may_have_failed_over = past.has_any() && may_have_failed_over(context),
         .is_unsettled = past.has_any_since(settling_since),
         .has_lost_power = past.has_power_loss()});
    if (why.empty() || unmet.is_undecided) return;
    unmet.observed += fmt::format("; but the kind says that {}", why);
    unmet.about = Expectation::About::scenario;
    unmet.is_premise = unmet.is_unsupported = unmet.is_unpromised = true;
  }

  // Records a success. A failure becomes the outcome, because `attempts` may forgive it.
  bool conclude(StepResult result, RunContext& context) {
    if (result.step == nullptr) {
      result.step = &step_;
      if (!result.met) excuse_by_promises(result, context);
      const bool late = !result.met && result.about == Expectation::About::time;
      // A stall at any time of a long step may have cost it its time limit.
      if (late) result.span = std::max(result.span, context.now() - *began_);
      if (late && result.needs_quorum && lacked_quorum_) {
        result.observed += "; meanwhile, no quorum was connected";
        result.about = Expectation::About::scenario;
      } else if (late && result.needs_quorum && election_takes_longer(context)) {
        result.observed += "; the step waited for less than two election timeouts";
        result.about = Expectation::About::scenario;
      } else if (late && result.needs_quorum && has_slowed_a_follower(context)) {
        result.observed += "; the slow clock that freezes a follower's timers delayed its answers";
        result.about = Expectation::About::scenario;
      }
    }
    if (!result.met && (step_.is_premise || is_steered_loosely(context)) &&
        result.about != Expectation::About::safety && !std::exchange(result.is_premise, true)) {
      result.observed += "; the run did not reach this premise";
      result.is_unsupported = result.is_unsupported || step_.skips_if_unmet;
      result.about = Expectation::About::scenario;
    }
    if (result.met) {
      record_outcome(result, context);
    } else {
      outcome = result;
    }
    return result.met;
  }

  const scenario::Step& step_;
  const scenario::Condition* looking_back_;  // of a later step
  Stage stage_ = Stage::chance;
  std::optional<raft::Time> began_;
  bool lacked_quorum_ = false;  // at some time during the step
};

class Sequence final : public Chain {
 public:
  explicit Sequence(std::span<const scenario::Step> steps) : steps_(steps) {}

 private:
  Running next(const Ended& last, RunContext&) override {
    if (has_failed(last) || next_ == steps_.size()) return end(last);
    const std::span<const scenario::Step> rest = steps_.subspan(next_++);
    return std::make_unique<Turn>(rest.front(), condition_looking_back(rest));
  }

  std::span<const scenario::Step> steps_;
  std::size_t next_ = 0;
};

class Repetition final : public Chain {
 public:
  Repetition(const scenario::RepeatStep& step, int number, RunContext& context)
      : step_(step), number_(number), began_(context.now()), times_(step.times) {
    if (!step.most_times) return;
    times_ = context.random().between(step.times, *step.most_times);
    context.record(evidence::Decided{number, fmt::format("repeats {} times", times_)});
  }

 private:
  Running next(const Ended& last, RunContext& context) override {
    if (std::exchange(is_looking_, false)) {
      if (last->met) return nullptr;
      if (step_.required && is_at_limit(context)) return end_unmet(*last, context);
    } else if (has_failed(last) || (is_at_limit(context) && !step_.required)) {
      return end(last);
    } else if (rounds_ > 0 && step_.until) {
      if (context.now() < next_look_)
        return begin(scenario::SleepStep{next_look_ - context.now()}, number_, context);
      // Each node hashes its state for a look. Rounds that take no time would flood the nodes.
      if (!is_local(*step_.until)) next_look_ = context.now() + kLookInterval;
      is_looking_ = true;
      return begin_look(*step_.until, number_, context);
    }
    ++rounds_;
    return begin_steps(step_.steps);
  }

  // The steps go on: they, or the finish, may still show a violation.
  Running end_unmet(const StepResult& look, RunContext& context) const {
    const std::string waited = measured_text(context.now() - began_);
    context.record(Expectation{.number = number_,
                               .text = look.text,
                               .observed = fmt::format("{}, after {}", look.observed, waited),
                               .about = Expectation::About::scenario,
                               .is_premise = true});
    return nullptr;
  }

  bool is_at_limit(const RunContext& context) const {
    const raft::Duration start_up = step_.required ? context.with_start_up({}) : raft::Duration{};
    if (step_.duration && context.now() >= began_ + *step_.duration + start_up) return true;
    return rounds_ == times_ && (times_ > 0 || (!step_.duration && !step_.until));
  }

  const scenario::RepeatStep& step_;
  int number_;
  raft::Time began_;
  std::uint64_t times_;
  std::uint64_t rounds_ = 0;
  raft::Time next_look_{};
  bool is_looking_ = false;  // at `until`
};

class Attempts final : public Chain {
 public:
  Attempts(const scenario::AttemptsStep& step, int number) : step_(step), number_(number) {}

 private:
  Running next(const Ended& last, RunContext& context) override {
    is_attempting_ = !is_attempting_;
    if (is_attempting_) return begin_steps(step_.steps);
    if (!has_failed(last) || last->about == Expectation::About::safety) return end(last);
    const std::string attempt = fmt::format("attempt {} of {}", ++failed_, step_.attempts);
    if (failed_ == step_.attempts) {
      StepResult failure = *last;
      failure.observed += fmt::format(" ({})", attempt);
      return end(failure);
    }
    context.record(evidence::Decided{number_, fmt::format("{} failed. Expected: {}. Observed: {}",
                                                          attempt, last->text, last->observed)});
    return begin(scenario::SleepStep{step_.interval}, number_, context);
  }

  const scenario::AttemptsStep& step_;
  int number_;
  unsigned failed_ = 0;
  bool is_attempting_ = false;  // otherwise it sleeps between two attempts
};

class EachNode final : public Chain {
 public:
  EachNode(const scenario::ForEachStep& step, std::vector<raft::NodeId> nodes)
      : step_(step), nodes_(std::move(nodes)) {}

 private:
  Running next(const Ended& last, RunContext& context) override {
    if (has_failed(last) || next_ == nodes_.size()) return end(last);
    context.remember(step_.as, {nodes_[next_++]});
    return begin_steps(step_.steps);
  }

  const scenario::ForEachStep& step_;
  std::vector<raft::NodeId> nodes_;
  std::size_t next_ = 0;
};

class Until final : public RunningStep {
 public:
  Until(std::function<bool(RunContext&)> is_over, std::optional<raft::Time> wake_at)
      : is_over_(std::move(is_over)), wake_at_(wake_at) {}

  bool advance(RunContext& context) override { return is_over_(context); }
  std::optional<raft::Time> wake_at() const override { return wake_at_; }

 private:
  std::function<bool(RunContext&)> is_over_;
  std::optional<raft::Time> wake_at_;
};

class WithNodes final : public Chain {
 public:
  using Then = std::function<Running(const std::vector<raft::NodeId>&, RunContext&)>;
  WithNodes(const scenario::Target& target, int number, Then then)
      : target_(target), number_(number), then_(std::move(then)) {}

 private:
  Running next(const Ended& last, RunContext& context) override {
    if (!then_) return end(last);
    if (!needs_leader(target_) || context.view().presumed_leader()) {
      return std::exchange(then_, nullptr)(context.resolve(target_, number_), context);
    }
    if (!std::exchange(has_waited_, true)) {
      const raft::Time due = context.now() + context.leader_patience();
      return wait_until(
          [due](RunContext& then) { return then.view().presumed_leader() || then.now() >= due; },
          due);
    }
    return end(impossible(fmt::format("'{}' matches a node", describe(target_)),
                          "no connected node leads"));
  }

  const scenario::Target& target_;
  int number_;
  Then then_;
  bool has_waited_ = false;
};

class Together final : public RunningStep {
 public:
  // In a race, the first part that ends ends them all.
  Together(std::vector<Running> parts, bool race) : parts_(std::move(parts)), race_(race) {}

  bool advance(RunContext& context) override {
    for (auto part = parts_.begin(); part != parts_.end();) {
      if (!(*part)->advance(context)) {
        if (race_ && (*part)->is_decided()) return keep_only(part, context);
        ++part;
        if (context.turns_left > 0) continue;
        // The part that used up the turns comes last next time, so that it starves no other.
        std::rotate(parts_.begin(), part, parts_.end());
        return false;
      }
      outcome = (*part)->outcome;
      part = parts_.erase(part);
      if (!race_ && !has_failed(outcome)) continue;
      give_up(context);
      return true;
    }
    return parts_.empty();
  }
  std::optional<raft::Time> wake_at() const override {
    std::optional<raft::Time> next;
    for (const Running& part : parts_)
      next = earlier(next, part->wake_at());
    return next;
  }
  void on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context) override {
    for (const Running& part : parts_)
      part->on_reply(from, reply, context);
  }
  void on_answer(raft::NodeId from, const node::Answer& answer, RunContext& context) override {
    for (const Running& part : parts_)
      part->on_answer(from, answer, context);
  }
  void give_up(RunContext& context) override {
    for (const Running& part : parts_)
      part->give_up(context);
  }

 private:
  bool keep_only(std::vector<Running>::iterator winner, RunContext& context) {
    Running kept = std::move(*winner);
    parts_.erase(winner);
    give_up(context);
    parts_.clear();
    parts_.push_back(std::move(kept));
    return false;
  }

  std::vector<Running> parts_;  // that have not ended
  bool race_;
};

Running begin_choice(const std::vector<scenario::Step>& steps, int number, RunContext& context) {
  std::uint64_t total = 0;
  for (const scenario::Step& step : steps)
    total += step.weight.value_or(1);
  RAFT_ASSERT(total > 0);
  std::uint64_t draw = context.random().below(total);
  std::size_t chosen = 0;
  while (draw >= steps[chosen].weight.value_or(1))
    draw -= steps[chosen++].weight.value_or(1);
  context.record(
      evidence::Decided{number, fmt::format("takes choice {} of {}", chosen + 1, steps.size())});
  return std::make_unique<Turn>(steps[chosen]);
}

bool lacks_commit_index(const scenario::NodeKind& kind) {
  const node::RpcSpec::Mapping& mapping = kind.server().spec.wire.rpc.mapping;
  return !mapping.empty() && std::ranges::none_of(mapping, [](const auto& rule) {
    return rule.second.contains("commit_index") && rule.second.at("commit_index") != "none";
  });
}

}  // namespace

namespace {

bool may_hide_leader(RunContext& context) {
  return scenario::finds_leader_on_wire(context.scenario()) && !context.wire()->is_complete();
}

}  // namespace

StepResult excused_by_wire(StepResult outcome, RunContext& context) {
  // A leader whose messages were not decoded looks like none.
  if (!outcome.met && may_hide_leader(context)) {
    outcome.about = Expectation::About::scenario;
    outcome.observed += "; but only the wire shows the leader, and it was not decoded in full";
  }
  // So does an entry whose acknowledgement was not.
  if (!outcome.met && outcome.about == Expectation::About::time && context.wire() != nullptr &&
      context.wire()->has_gap() && scenario::is_steered_by_wire(context.scenario())) {
    outcome.about = Expectation::About::scenario;
    outcome.observed += "; but not all of the servers' messages were understood";
  }
  // Nor does a node seem to apply anything, if the mapping lacks the commit index.
  if (!outcome.met && outcome.about == Expectation::About::time && context.wire() != nullptr &&
      lacks_commit_index(scenario::kind_of(context.scenario().cluster.settings))) {
    outcome.about = Expectation::About::scenario;
    outcome.observed +=
        "; but the kind's `mapping` has no `commit_index`, which shows what is applied";
  }
  return outcome;
}

bool record_outcome(const StepResult& result, RunContext& context) {
  // squall steers a server only by its clock and its connections, so any step may prove impossible.
  const bool is_premise = !result.met && result.about == Expectation::About::scenario &&
                          result.step != nullptr && !result.is_undecided &&
                          (result.is_premise || scenario::is_steered_by_wire(context.scenario())) &&
                          !may_hide_leader(context);
  const StepResult outcome = excused_by_wire(result, context);
  context.record(Expectation{context.number_of(outcome.step),
                             outcome.step ? outcome.step->line : 0,
                             outcome.text,
                             outcome.met,
                             outcome.observed,
                             outcome.about,
                             outcome.span.count(),
                             outcome.identity,
                             {},
                             {},
                             outcome.is_premise && outcome.is_unsupported,
                             is_premise,
                             outcome.is_undecided,
                             outcome.history_lines});
  return is_premise;
}

Running begin_steps(std::span<const scenario::Step> steps) {
  return std::make_unique<Sequence>(steps);
}

Running begin_together(std::vector<Running> steps) {
  return std::make_unique<Together>(std::move(steps), /*race=*/false);
}

Running wait_until(std::function<bool(RunContext&)> is_over, std::optional<raft::Time> wake_at) {
  return std::make_unique<Until>(std::move(is_over), wake_at);
}

Running ended_with(std::optional<StepResult> outcome) {
  Running nothing = begin_together({});
  nothing->outcome = std::move(outcome);
  return nothing;
}

Running begin_with_nodes(const scenario::Target& target, int number, WithNodes::Then then) {
  return std::make_unique<WithNodes>(target, number, std::move(then));
}

Running begin(const scenario::BlockStep& step, int number, RunContext& context) {
  using Kind = scenario::BlockStep::Kind;
  if (step.is_in_order()) return begin_steps(step.steps);
  if (step.kind == Kind::choose) return begin_choice(step.steps, number, context);
  std::vector<Running> all;
  for (const scenario::Step& one : step.steps)
    all.push_back(std::make_unique<Turn>(one));
  return std::make_unique<Together>(std::move(all), step.kind == Kind::race);
}

Running begin(const scenario::RepeatStep& step, int number, RunContext& context) {
  return std::make_unique<Repetition>(step, number, context);
}

Running begin(const scenario::AttemptsStep& step, int number, RunContext&) {
  return std::make_unique<Attempts>(step, number);
}

Running begin(const scenario::ForEachStep& step, int number, RunContext&) {
  return begin_with_nodes(step.nodes, number, [&step](const auto& nodes, RunContext&) {
    return std::make_unique<EachNode>(step, nodes);
  });
}

}  // namespace run
