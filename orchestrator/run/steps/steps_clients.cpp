// SPDX-License-Identifier: Apache-2.0
// The operations of clerks, and the step `clients`.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/faults/partitions.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

raft::NodeId known_leader(const RunContext& context) {
  return context.view().leader().value_or(raft::NodeId{});
}

// A put that gets no answer is sent to another node about three times within the step's timeout.
raft::Duration time_until_copy(raft::Duration timeout, const RunContext& context) {
  constexpr raft::Duration kLongestUsual{4'000'000};
  return std::clamp(timeout / 3, context.scaled(std::chrono::milliseconds(500)),
                    std::max(kLongestUsual, context.scaled(std::chrono::seconds(1))));
}

std::uint64_t trailing_entries_of(const scenario::Scenario& scenario) {
  return scenario::has_known_trailing_entries(scenario)
             ? scenario.cluster.settings.raft.trailing_entries
             : 0;
}

// A server that has no setting for it may keep as many entries behind its snapshot as there are
// between two snapshots.
std::uint64_t times_of(const scenario::OperationStep& step, const RunContext& context) {
  constexpr std::uint64_t kMargin = 5;
  const std::uint64_t threshold = scenario::snapshot_threshold_of(context.scenario());
  if (step.near_snapshot && threshold > 0) {
    constexpr std::uint64_t kShortBy = 3;
    std::uint64_t last = 0;
    // A deposed leader may have a longer log, which will never be compacted.
    const std::optional<raft::NodeId> leader = context.view().leader();
    for (const raft::NodeId node : leader ? Nodes{*leader} : context.view().all())
      last =
          std::max(last, context.view().at(node).status.value_or(node::Status{}).log_index.value);
    return threshold - (last + kShortBy) % threshold;
  }
  if (!step.past_snapshot) return step.times;
  return std::max<std::uint64_t>(step.times,
                                 2 * threshold + trailing_entries_of(context.scenario()) + kMargin);
}

// Without a fault, the clerk stays with the node that has answered last.
raft::NodeId any_connected(const ClusterView& view) {
  const Nodes connected = view.connected();
  return connected.empty() || connected == view.all() ? raft::NodeId{} : connected.front();
}

bool has_met_disk_error(const ClusterView& view) {
  return std::ranges::any_of(view.all(),
                             [&](raft::NodeId node) { return view.at(node).met_disk_error; });
}

std::string state_of(const Clerk& clerk, const RunContext& context) {
  if (!clerk.end || !clerk.end->error || !hides_reason(*clerk.end->error, context.scenario()))
    return clerk.state();
  return "its last attempt was refused";
}

Running without_receiver(const scenario::Target& at) {
  return ended_with(
      impossible(fmt::format("'{}' matches a node", describe(at)), "it matches none"));
}

class RunningOperation final : public RunningStep {
 public:
  RunningOperation(const scenario::OperationStep& step, Nodes at, RunContext& context)
      : step_(step),
        times_(times_of(step, context)),
        at_(std::move(at)),
        clerk_(context.clerks().named(step.client)),
        deadline_(context.now() + step.timeout) {}

  bool advance(RunContext& context) override {
    if (!clerk_.client.idle()) {
      if (invoked_ > 0) return false;
      outcome = impossible(step_.client + " has no open operation", "an earlier one is open");
      return true;
    }
    if (invoked_ == 1 && clerk_.succeeded())
      first_index_ = clerk_.end->log_index.value_or(raft::Index{}).value;
    if (invoked_ > 0 && may_read_again(context)) {
      if (!read_again_at_) read_again_at_ = context.now() + context.scaled(kStaleReadInterval);
      if (context.now() < *read_again_at_) return false;
      read_again_at_.reset();
      --invoked_;
    } else if (invoked_ >= times_ && is_as_expected() && has_yet_to_compact(context)) {
      // A slow disk delays the snapshot.
      if (invoked_ >= 2 * times_) {
        outcome = impossible(
            describe(step_),
            fmt::format("after {} writes, no node has compacted the entries before the first",
                        invoked_));
        return true;
      }
    } else if (invoked_ > 0 && (!is_as_expected() || invoked_ >= times_)) {
      outcome = StepResult{is_as_expected(), describe(step_), state_of(clerk_, context),
                           Expectation::About::time, !clerk_.succeeded()};
      const std::string excuse = outcome->met ? "" : excuse_for_failure(context);
      if (!excuse.empty()) outcome = impossible(describe(step_), excuse);
      return true;
    }
    invoke(context);
    return !step_.wait;
  }

  void give_up(RunContext& context) override {
    context.with_clients([&](ClientOutput& out) { clerk_.client.give_up(context.now(), out); });
  }

  std::optional<raft::Time> wake_at() const override { return read_again_at_; }

 private:
  static constexpr std::chrono::milliseconds kStaleReadInterval{50};

  // Only a node that has a store says how far its snapshot reaches.
  bool has_yet_to_compact(const RunContext& context) const {
    const scenario::Scenario& scenario = context.scenario();
    if (!step_.past_snapshot || first_index_ == 0 ||
        !scenario::offers(scenario, scenario::can::kStore) ||
        !scenario::has_known_trailing_entries(scenario))
      return false;
    return std::ranges::none_of(context.view().all(), [&](raft::NodeId node) {
      const std::optional<node::Status>& status = context.view().at(node).status;
      return status && status->snapshot_index.value >= first_index_ + trailing_entries_of(scenario);
    });
  }

  // A read that may be stale owes its value only in the end.
  bool may_read_again(const RunContext& context) const {
    return step_.kind == node::OpKind::get && step_.retry && clerk_.has_read() &&
           !is_as_expected() && context.now() < deadline_ &&
           !checks::can_rely_on(checks::on::kFreshReads, scenario::terms_of(context.scenario()));
  }

  void invoke(RunContext& context) {
    ++invoked_;
    if (step_.past_snapshot && invoked_ >= times_ && has_yet_to_compact(context))
      context.request_status();
    const bool deletes = step_.kind == node::OpKind::remove;
    node::Operation operation{deletes ? node::OpKind::put : step_.kind, step_.key, {}, step_.from};
    if (step_.kind != node::OpKind::get && !deletes) {
      operation.value =
          step_.value.value_or(fmt::format("{}.{} ", step_.client, clerk_.client.request() + 1));
      if (const std::size_t size = operation.value.size(); size < step_.value_bytes)
        operation.value.insert(size - 1, step_.value_bytes - size, '_');
    }
    // Without sessions, a put is repeated as a new operation, and a cas not at all.
    const bool may_repeat = context.clerks().may_repeat_writes();
    const bool session = step_.session && (may_repeat || operation.kind != node::OpKind::put);
    Conduct conduct{at_, known_leader(context), step_.retry, session,
                    step_.may_fail || !context.has_restarts()
                        ? step_.timeout
                        : context.with_start_up(step_.timeout)};
    if (!context.clerks().have_sessions() && step_.session && step_.kind != node::OpKind::get) {
      // An attempt that is given up may take effect at any later time, so the clerk waits long.
      conduct.request_timeout =
          session && !may_repeat ? step_.timeout : time_until_copy(step_.timeout, context);
      if (conduct.first == raft::NodeId{}) conduct.first = any_connected(context.view());
    }
    conduct.deletes = deletes;
    context.with_clients(
        [&](ClientOutput& out) { clerk_.client.invoke(operation, context.now(), out, conduct); });
  }

  // Empty if the cluster is to blame.
  std::string excuse_for_failure(const RunContext& context) const {
    const std::string state = state_of(clerk_, context);
    if (!clerk_.succeeded() && asks_in_vain(context.view()))
      return "`at` names no connected leader; " + state;
    if (clerk_.has_read() &&
        !checks::can_rely_on(checks::on::kFreshReads, scenario::terms_of(context.scenario())))
      return clerk_.state() + ", and its reads may be stale";
    if (context.clerks().have_sessions()) return {};
    if (step_.kind == node::OpKind::cas && clerk_.end->phase == evidence::Operation::Phase::info)
      return "it cannot be repeated; " + state;
    if (clerk_.succeeded() || !has_met_disk_error(context.view())) return {};
    return "a server may refuse clients after an error of its disk, until it is restarted; " +
           state;
  }

  // A follower may serve a read, but no write.
  bool asks_in_vain(const ClusterView& view) const {
    if (at_.empty()) return false;
    return view.connected(at_).empty() ||
           (step_.kind != node::OpKind::get && view.leader() && !contains(at_, *view.leader()));
  }

  bool is_as_expected() const {
    // A server refuses a cas with an error, and does not say which value it has found.
    if (clerk_.end && clerk_.end->error == node::ClientError::mismatch)
      return step_.may_fail || !step_.swapped.value_or(false);
    if (!clerk_.succeeded()) return step_.may_fail;
    if (step_.kind == node::OpKind::get) return !step_.value || step_.value == clerk_.end->value;
    return !step_.swapped || step_.swapped == clerk_.end->swapped;
  }

  const scenario::OperationStep& step_;
  std::uint64_t times_;
  std::uint64_t first_index_ = 0;  // of the first write
  Nodes at_;
  Clerk& clerk_;
  raft::Time deadline_;
  std::optional<raft::Time> read_again_at_;
  unsigned invoked_ = 0;
};

class RunningDrain final : public RunningStep {
 public:
  RunningDrain(raft::Duration timeout, RunContext& context)
      : timeout_(timeout), deadline_(context.now() + timeout) {}

  bool advance(RunContext& context) override {
    const Workload& workload = *context.workload();
    if (!workload.is_finished() && context.now() < deadline_) return false;
    outcome = StepResult{workload.is_finished(),
                         "the clients finish within " + scenario::duration_text(timeout_),
                         evidence::count(workload.counts().ok, "operation") + " succeeded",
                         Expectation::About::time,
                         true,
                         timeout_};
    return true;
  }
  std::optional<raft::Time> wake_at() const override { return deadline_; }

 private:
  raft::Duration timeout_;
  raft::Time deadline_;
};

// The clients' own timeouts end every wait of this step.
class RunningReadAll final : public RunningStep {
 public:
  RunningReadAll(raft::Duration timeout, int number, RunContext& context)
      : timeout_(timeout), reader_(context.clerks().named(fmt::format("reader.{}", number))) {
    context.workload()->hold(context.now());
  }

  bool advance(RunContext& context) override {
    if (!context.workload()->idle() || !reader_.client.idle()) return false;
    if (reads_.empty()) reads_ = context.workload()->reads_of_all();
    if (reads_.empty()) {
      give_up(context);
      return true;
    }
    // A node may end any session. The next read begins a new one.
    const bool has_expired =
        asked_ > 0 && reader_.end && reader_.end->error == node::ClientError::expired;
    if (has_expired && ++expiries_ <= kMostExpiries) {
      --asked_;
    } else if (asked_ > 0 && (!reader_.succeeded() || asked_ == reads_.size())) {
      outcome = StepResult{
          reader_.succeeded(), "every key can be read",
          fmt::format("{}: {}", value_text(reads_[asked_ - 1].key), state_of(reader_, context)),
          Expectation::About::time, true};
      give_up(context);
      return true;
    }
    context.with_clients([&](ClientOutput& out) {
      reader_.client.invoke(reads_[asked_++], context.now(), out,
                            {.first = known_leader(context), .give_up_after = timeout_});
    });
    return false;
  }
  void give_up(RunContext& context) override { context.workload()->release(context.now()); }

 private:
  static constexpr unsigned kMostExpiries = 100;

  std::vector<node::Operation> reads_;
  unsigned expiries_ = 0;
  raft::Duration timeout_;
  Clerk& reader_;
  std::size_t asked_ = 0;
};

}  // namespace

Running begin(const scenario::OperationStep& step, int number, RunContext& context) {
  if (!step.at) return std::make_unique<RunningOperation>(step, Nodes{}, context);
  return begin_with_nodes(*step.at, number, [&step](const Nodes& nodes, RunContext& then) {
    if (nodes.empty() && step.may_fail) {
      return ended_with(StepResult{true, fmt::format("'{}' may match no node", describe(*step.at)),
                                   "it matches none"});
    }
    if (nodes.empty()) return without_receiver(*step.at);
    return Running(std::make_unique<RunningOperation>(step, nodes, then));
  });
}

Running begin(const scenario::ResendStep& step, int number, RunContext&) {
  return begin_with_nodes(step.at, number, [&step](const Nodes& nodes, RunContext& then) {
    if (nodes.empty()) return without_receiver(step.at);
    Client& client = then.clerks().named(step.client).client;
    if (client.idle()) {
      return ended_with(impossible(step.client + " has an open operation", "it has none"));
    }
    then.with_clients(
        [&](ClientOutput& out) { client.resend(nodes, known_leader(then), then.now(), out); });
    return ended_with();
  });
}

Running begin(const scenario::ClientsStep& step, int number, RunContext& context) {
  using Order = scenario::ClientsStep::Order;
  Workload* workload = context.workload();
  if (!workload) return ended_with(impossible("the scenario has a workload", "it has none"));
  switch (step.order) {
    case Order::pause:
      workload->pause(context.now());
      break;
    case Order::resume:
      workload->run(context.now());
      break;
    case Order::finish:
      if (context.scenario().workload->operations == 0) workload->pause(context.now());
      return std::make_unique<RunningDrain>(step.timeout, context);
    case Order::read_all:
      return std::make_unique<RunningReadAll>(step.timeout, number, context);
  }
  return ended_with();
}

}  // namespace run
