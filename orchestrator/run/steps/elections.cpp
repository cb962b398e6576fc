// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/elections.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace run {
namespace {

constexpr const char* kFastClock = "elect.clock";
constexpr const char* kMutedRivals = "elect.mute";

std::vector<raft::NodeId> rivals_of(raft::NodeId node, const ClusterView& view) {
  std::vector<raft::NodeId> others = view.all();
  std::erase(others, node);
  return others;
}

// These faults are a means to an election, so they need not hit any message.
void begin_until_healed(evidence::FaultStarted fault, RunContext& context) {
  fault.may_not_match = true;
  context.faults().begin_as_means(std::move(fault));
}

// Makes a chosen node of an unmodified server the leader: by a transfer if the kind has one, and
// otherwise by rounds of a rigged election.
//
// Slowing the rivals down does not work: a server denies its vote until its own clock says that the
// leader is gone. So their clocks run on, their requests are lost, and the node's clock runs fast.
// No entry moves meanwhile, so the logs stay as the scenario has made them. A server with leases
// keeps its clock, and the election only takes longer.
//
// Without `wire`, no request can be picked out. The rivals are then cut off from each other, and in
// every other round their leader from the node. Entries may move in the rounds between.
class ServerElection final : public RunningStep {
 public:
  ServerElection(const scenario::ElectStep& step, raft::NodeId node, RunContext& context)
      : step_(step),
        node_(node),
        round_(2 * context.scenario().cluster.settings.raft.election_timeout_max),
        deadline_(context.now() + step.timeout),
        next_try_(context.now()) {
    if (context.workload()) context.workload()->hold(context.now());
    context.faults().heal(kElectFault);
  }

  bool advance(RunContext& context) override {
    const bool is_late = context.now() >= deadline_;
    if (!leads(context.view())) {
      if (is_late) return end(context);
      const bool was_deposed = has_won_;
      has_won_ = false;
      if (was_deposed || context.now() >= next_try_) try_again(context);
      return false;
    }
    if (!has_won_) {
      has_won_ = true;
      stop_trying(context);
      next_try_ = context.now() + 2 * round_;
    }
    const bool may_wait_for_followers = !is_late && context.now() < next_try_;
    if (may_wait_for_followers && !is_established(context)) return false;
    return end(context);
  }

  std::optional<raft::Time> wake_at() const override { return std::min(next_try_, deadline_); }

  void give_up(RunContext& context) override {
    stop_trying(context);
    if (context.workload()) context.workload()->release(context.now());
  }

 private:
  bool leads(const ClusterView& view) const {
    const std::optional<node::Status>& status = view.at(node_).status;
    return status && status->role == raft::Role::leader &&
           status->term == view.leaders().rbegin()->first;
  }

  // A server takes some time to connect again, and would take ten times as long with frozen timers.
  bool is_established(const RunContext& context) const {
    const ClusterView& view = context.view();
    const node::Status& own = view.at(node_).status.value();
    return std::ranges::all_of(
        view.connected(view.configuration().members()), [&](raft::NodeId peer) {
          const std::optional<node::Status>& status = view.at(peer).status;
          return peer == node_ || context.faults().disturbs(node_, peer) ||
                 (status && status->leader == node_ &&
                  (context.wire() == nullptr || status->log_term == own.term));
        });
  }

  // It breaks no connection. Without a fault, it moves no entry that would not have moved anyway.
  bool may_transfer(const RunContext& context) const {
    const std::optional<raft::NodeId> leader = context.view().leader();
    return leader && scenario::offers(context.scenario(), scenario::can::kTransfer) &&
           !context.faults().disturbs(*leader, node_);
  }

  void try_again(RunContext& context) {
    next_try_ = context.now() + round_;
    const bool is_first_try = !has_tried_;
    has_tried_ = true;
    if (is_first_try && may_transfer(context))
      return context.send(context.view().leader().value(),
                          node::TransferLeadership{context.new_id(), node_});
    if (scenario::is_steered_by_clock(context.scenario())) speed_up_clock(context);
    if (context.wire() != nullptr) return mute_rivals(context);
    separate_rivals(context);
  }

  void speed_up_clock(RunContext& context) {
    // On a slow network a fast candidate gives up before its votes arrive.
    constexpr std::array<std::uint32_t, 3> kSpeeds{6, 3, 1};
    const node::SetClock clock{
        squall::Rate{squall::Rate{}.ppm * kSpeeds.at(rounds_++ % kSpeeds.size())}};
    begin_until_healed({.id = kFastClock,
                        .fault = std::string(node::SetClock::kName),
                        .targets = {node_},
                        .machine = clock},
                       context);
  }

  void mute_rivals(RunContext& context) const {
    const std::vector<raft::NodeId> rivals = rivals_of(node_, context.view());
    if (rivals.empty() || context.faults().is_active(kMutedRivals)) return;
    scenario::LinkSelector requests{.src = scenario::Target{}};
    requests.selection.messages = {proxy::MessageName::pre_vote, proxy::MessageName::request_vote,
                                   proxy::MessageName::append_entries};
    const proxy::Rule rule{kMutedRivals, match_of(requests, {rivals}), proxy::Loss{100}};
    begin_until_healed(
        {.id = kMutedRivals, .fault = std::string(proxy::Loss::kName), .targets = {}, .rule = rule},
        context);
  }

  void separate_rivals(RunContext& context) const {
    const std::vector<raft::NodeId> rivals = rivals_of(node_, context.view());
    const std::vector<raft::NodeId> leading = context.view().leading();
    std::vector<proxy::Link> links;
    for (const raft::NodeId rival : rivals) {
      const bool may_reach_node = rounds_ % 2 == 0 || !contains(leading, rival);
      for (const raft::NodeId other : context.view().all()) {
        if (other == rival || (other == node_ && may_reach_node)) continue;
        links.push_back(
            {static_cast<proxy::Address>(rival.value), static_cast<proxy::Address>(other.value)});
      }
    }
    if (links.empty()) return;
    const proxy::Rule rule{kMutedRivals, {.links = links}, proxy::Partition{}};
    begin_until_healed({.id = kMutedRivals,
                        .fault = std::string(proxy::Partition::kName),
                        .targets = {},
                        .rule = rule},
                       context);
  }

  static void stop_trying(RunContext& context) {
    context.faults().heal(kFastClock);
    context.faults().heal(kMutedRivals);
  }

  // A failure accuses nobody: squall's own means may be to blame.
  bool end(RunContext& context) {
    give_up(context);
    const bool is_elected = leads(context.view());
    const std::string text = fmt::format("{} is elected within {}", node::node_name(node_),
                                         scenario::duration_text(step_.timeout));
    if (is_elected) {
      const std::uint64_t term = context.view().leaders().rbegin()->first.value;
      outcome = StepResult{
          true, text,
          context.wire() != nullptr ? fmt::format("it leads term {}", term) : "it leads"};
    } else if (!step_.may_fail && context.wire() == nullptr) {
      outcome = impossible(text, "its status never said that it leads");
    } else if (!step_.may_fail) {
      outcome =
          impossible(text, could_win(node_, context.view())
                               ? "no quorum has voted for it"
                               : "it cannot win: it is cut off, no voter, or its log is behind");
    }
    if (is_elected && step_.keep) freeze_rivals(node_, context);
    return true;
  }

  const scenario::ElectStep& step_;
  raft::NodeId node_;
  raft::Duration round_;
  raft::Time deadline_;
  raft::Time next_try_;  // after a win: when the wait for the followers ends
  std::size_t rounds_ = 0;
  bool has_tried_ = false;
  bool has_won_ = false;
};

}  // namespace

void freeze_rivals(raft::NodeId node, RunContext& context) {
  const std::vector<raft::NodeId> others = rivals_of(node, context.view());
  const bool was_in_force = context.faults().move_to(kElectFault, others);
  if (was_in_force || others.empty()) return;
  begin_until_healed({.id = kElectFault,
                      .fault = std::string(node::FreezeTimers::kName),
                      .targets = others,
                      .machine = node::FreezeTimers::begun()},
                     context);
}

// Section 5.4.1: a voter "denies its vote if its own log is more up-to-date".
bool could_win(raft::NodeId node, const ClusterView& view) {
  const auto log_of = [&](raft::NodeId one) {
    const node::Status status = view.at(one).status.value_or(node::Status{});
    return std::pair(status.log_term.value_or(raft::Term{}), status.log_index);
  };
  return view.is_connected(node) && contains(view.configuration().voters, node) &&
         raft::has_quorum(view.configuration(), [&](raft::NodeId voter) {
           return view.is_connected(voter) && log_of(voter) <= log_of(node);
         });
}

Running begin_server_election(const scenario::ElectStep& step, raft::NodeId node,
                              RunContext& context) {
  return std::make_unique<ServerElection>(step, node, context);
}

}  // namespace run
