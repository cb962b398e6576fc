// SPDX-License-Identifier: Apache-2.0
// Waits for a cluster of servers to bootstrap before the first step. A server opens its port long
// before it has found its peers, and a fault in that time tests nothing. So squall waits for the
// kind's `initiate` and `formed`, then writes one key, and reads it from every member. These
// operations are not part of the history: no check may count them as its input.
#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/advice.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "raft/assert.h"

namespace run {
namespace {

constexpr const char* kFormingClient = "forming";
constexpr const char* kFormingKey = "squall_formed";
constexpr raft::Duration kMinFormingLimit{30'000'000};
constexpr raft::Duration kFormingLimitPerScale{5'000'000};
constexpr raft::Duration kBackoffAfterRefusal{50'000};
// It doubles each time, so that requests do not pile up at a slow node.
constexpr raft::Duration kInitialRequestTimeout{1'000'000};
// This many consecutive refusals show that a node leaves its clients to the leader.
constexpr unsigned kConsecutiveRefusals = 5;

class RunningFormation final : public RunningStep {
 public:
  RunningFormation(raft::Time started, raft::Duration limit, raft::NodeId last,
                   const RunContext& context)
      : started_(started),
        began_(context.now()),
        limit_(limit),
        time_for_followers_(kMinFormingLimit / 3) {
    if (scenario::kind_of(context.scenario().cluster.settings).server().serves_within)
      time_for_followers_ = limit / 3;
    // Not those of the view: a first node that has founded the cluster may still be alone in it.
    for (const raft::NodeId node :
         scenario::first_configuration(context.scenario().cluster).members()) {
      if (node <= last) members_[node].ask_at = began_;
    }
    if (last.value < context.scenario().cluster.nodes) return;
    for (const scenario::NodeKind* kind : scenario::kinds_of(context.scenario())) {
      const node::ServerSpec& server = kind->server().spec;
      if (!server.initiate.empty() || !server.after_start.empty() || !server.formed.empty())
        poll_hosts_at_ = began_;
    }
  }

  bool advance(RunContext& context) override {
    if (poll_hosts_at_) poll_hosts(context);
    const bool is_formed = !poll_hosts_at_ && has_formed(context);
    if (is_formed && awaits_status(context)) return false;
    status_.reset();
    if (is_formed || context.now() >= began_ + limit_) {
      conclude(is_formed, context);
      return true;
    }
    if (poll_hosts_at_) return false;
    for (auto& [node, member] : members_) {
      if (!member.serves && context.now() >= member.ask_at) ask(node, member, context);
    }
    return false;
  }

  std::optional<raft::Time> wake_at() const override {
    raft::Time next = began_ + limit_;
    if (poll_hosts_at_) return std::min(next, *poll_hosts_at_);
    if (status_) return status_->due;
    for (const auto& [node, member] : members_) {
      if (!member.serves) next = std::min(next, member.ask_at);
    }
    return next;
  }

  void on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context) override {
    if (reply.client != kFormingClient || !members_.contains(from)) return;
    Member& member = members_.at(from);
    const auto* error = std::get_if<node::ClientError>(&reply.outcome);
    if (error == nullptr && !written_at_) return begin_reading(context);
    if (reply.request < first_read_) return;
    member.lacks_key = error == nullptr && has_not_joined(reply, context);
    member.serves = member.serves || (error == nullptr && !member.lacks_key);
    if (member.lacks_key) {
      member.ask_at = context.now() + kBackoffAfterRefusal;
      member.patience = kInitialRequestTimeout;
    }
    if (error == nullptr || reply.request != member.request) return;
    member.error = *error;
    member.refusals = node::is_certain(*error) ? member.refusals + 1 : 0;
    member.ask_at = context.now() + kBackoffAfterRefusal;
    member.patience = kInitialRequestTimeout;
  }

 private:
  struct StatusRequest {
    std::uint64_t id = 0;
    raft::Time due{};
  };
  struct Member {
    raft::Time ask_at{};
    raft::Duration patience = kInitialRequestTimeout;
    std::uint64_t request = 0;  // the latest one
    std::optional<node::ClientError> error{};
    unsigned refusals = 0;
    bool serves = false;     // it has answered a read
    bool lacks_key = false;  // in its latest answer
  };

  // A short run may end before the next poll, and its status would seem to name no leader.
  bool awaits_status(RunContext& context) {
    if (!scenario::offers(context.scenario(), scenario::can::kLeader) ||
        !context.view().leaders().empty())
      return false;
    if (!status_) {
      status_ = {context.request_status({}, /*is_fresh=*/true),
                 context.now() + kInitialRequestTimeout};
    }
    return !context.all_answered(status_->id) && context.now() < status_->due;
  }

  // A node with local reads answers before it has met any peer.
  static bool has_not_joined(const node::ClientReply& reply, const RunContext& context) {
    const scenario::Scenario& scenario = context.scenario();
    const bool may_read_locally =
        !checks::can_rely_on(checks::on::kFreshReads, scenario::terms_of(scenario)) ||
        scenario::kind_of(scenario.cluster.settings).server().spec.starts == node::Starts::joining;
    return may_read_locally && scenario::offers(scenario, scenario::can::kRead) &&
           std::get<node::OpResult>(reply.outcome).value.empty();
  }

  // The hosts run the kind's `initiate` and `formed`, and say in their status what they await.
  void poll_hosts(RunContext& context) {
    awaited_.clear();
    for (const auto& [node, member] : members_) {
      const std::optional<node::Status>& answer = context.view().at(node).answer;
      if (!answer || !answer->awaits.empty())
        awaited_[answer ? answer->awaits : "no answer yet"].push_back(node);
    }
    if (awaited_.empty()) return poll_hosts_at_.reset();
    if (context.now() < *poll_hosts_at_) return;
    context.request_status();
    poll_hosts_at_ = context.now() + kBackoffAfterRefusal;
  }

  void ask(raft::NodeId node, Member& member, RunContext& context) {
    member.request = ++requests_;
    member.ask_at = context.now() + member.patience;
    member.patience *= 2;
    node::Operation operation{node::OpKind::get, kFormingKey, {}, {}};
    if (!written_at_ || !scenario::offers(context.scenario(), scenario::can::kRead))
      operation = {node::OpKind::put, kFormingKey, std::to_string(requests_), {}};
    context.send(node, node::ClientRequest{kFormingClient, requests_, std::move(operation), {}});
  }

  void begin_reading(const RunContext& context) {
    const raft::Time now = context.now();
    leaders_when_written_ = context.view().leaders().size();
    written_at_ = now;
    first_read_ = requests_ + 1;
    for (auto& [node, member] : members_)
      member = {.ask_at = now};
  }

  std::vector<raft::NodeId> serving() const {
    std::vector<raft::NodeId> nodes;
    for (const auto& [node, member] : members_) {
      if (member.serves) nodes.push_back(node);
    }
    return nodes;
  }

  // A client that is a command may ask a follower again and again, as the clerk of a lab does.
  bool keeps_clients_waiting(const Member& member, const RunContext& context) const {
    const bool has_client =
        scenario::kind_of(context.scenario().cluster.settings).server().spec.has_client;
    return has_client && written_at_ && !member.lacks_key && member.refusals == 0 &&
           context.now() >= *written_at_ + 3 * kInitialRequestTimeout;
  }

  static bool follows_one_of(const std::vector<raft::NodeId>& leaders, raft::NodeId node,
                             const RunContext& context) {
    const std::optional<node::Status>& status = context.view().at(node).status;
    return status && contains(leaders, status->leader);
  }

  // In some systems only the leader serves. A node that refuses clients belongs to the cluster if
  // it names a leader that serves. If drivers name no leader, such a node looks like one that is
  // late, so it gets some time, and the finish looks at it again.
  bool has_formed(const RunContext& context) const {
    const std::vector<raft::NodeId> nodes = serving();
    const bool is_alone = nodes.size() == 1 && !scenario::knows_leader(context.scenario()) &&
                          context.now() >= *written_at_ + time_for_followers_;
    const bool joins_by_itself =
        !scenario::kind_of(context.scenario().cluster.settings).server().spec.setup_to_join.empty();
    return std::ranges::all_of(members_, [&](const auto& entry) {
      const auto& [node, member] = entry;
      // Servers that join by themselves serve a moment before the leader's status lists them.
      if (joins_by_itself && !context.view().configuration().contains(node)) return false;
      const bool leaves_it_to_leader =
          member.refusals >= kConsecutiveRefusals || keeps_clients_waiting(member, context);
      return member.serves ||
             (leaves_it_to_leader && (follows_one_of(nodes, node, context) || is_alone));
    });
  }

  std::string what_is_missing(const RunContext& context) const {
    std::vector<std::string> parts;
    for (const auto& [text, nodes] : awaited_)
      parts.push_back(fmt::format("on {}, {}", describe(nodes), text));
    if (parts.empty()) parts.push_back(missing_answers());
    const bool lacks_leader = scenario::offers(context.scenario(), scenario::can::kLeader) &&
                              !serving().empty() && context.view().leaders().empty();
    if (lacks_leader) {
      return fmt::format(
          "{}. {} served, but no `status` named it as the leader. Is the request right, and the "
          "field that names the leader?",
          fmt::join(parts, "; "), describe(serving()));
    }
    return fmt::format(
        "{}. {}. `ready: {{serves_within: ...}}` in the kind's file gives the "
        "cluster more time",
        fmt::join(parts, "; "),
        context.latest_step != nullptr ? "Faults struck while the nodes started"
                                       : "No fault was injected");
  }

  std::string missing_answers() const {
    std::string text = written_at_ ? "" : "no write was acknowledged";
    for (const auto& [node, member] : members_) {
      if (member.serves) continue;
      const char* const how = member.lacks_key                  ? "found no value in each"
                              : !member.error                   ? "answered no"
                              : node::is_certain(*member.error) ? "refused each"
                                                                : "failed each";
      text += fmt::format("{}{} {} {}", text.empty() ? "" : "; ", node::node_name(node), how,
                          written_at_ ? "read" : "write");
    }
    return text;
  }

  void conclude(bool is_formed, RunContext& context) {
    const std::string text = "the cluster serves clients within " + scenario::duration_text(limit_);
    if (!is_formed) {
      outcome = impossible(text, what_is_missing(context));
      return;
    }
    const std::vector<raft::NodeId> nodes = serving();
    const bool is_presumed = std::ranges::any_of(members_, [&](const auto& entry) {
      return !entry.second.serves && !follows_one_of(nodes, entry.first, context);
    });
    // squall's own wait for the followers is no slowness of the server, and extends no limit.
    const raft::Duration own_wait = is_presumed ? time_for_followers_ : raft::Duration{};
    context.formed = {context.now() - started_ - own_wait, nodes, is_presumed};
    RAFT_ASSERT(context.formed.took >= raft::Duration{});
    // Two leaders that have served in turn do not show that followers serve.
    const bool has_changed_leader =
        context.view().leaders().size() > std::max<std::size_t>(leaders_when_written_, 1);
    if (has_changed_leader) context.formed.serving.resize(1);
    const std::string took = measured_text(context.now() - started_);
    const scenario::NodeKind& kind = scenario::kind_of(context.scenario().cluster.settings);
    std::string observed =
        is_presumed
            ? fmt::format(
                  "{} serves, and after {} the others refuse still; {} would save this wait",
                  describe(nodes), took, scenario::advice::leader(kind).text())
            : fmt::format("{} served after {}", describe(nodes), took);
    outcome = StepResult{true, text, std::move(observed), Expectation::About::scenario};
    outcome->span = own_wait;
  }

  raft::Time started_;
  raft::Time began_;
  raft::Duration limit_;
  raft::Duration time_for_followers_;
  std::map<raft::NodeId, Member> members_;
  std::optional<raft::Time> poll_hosts_at_;                   // until none awaits anything
  std::map<std::string, std::vector<raft::NodeId>> awaited_;  // with the nodes that await it
  std::optional<StatusRequest> status_;
  std::uint64_t requests_ = 0;
  std::optional<raft::Time> written_at_;
  std::size_t leaders_when_written_ = 0;
  std::uint64_t first_read_ = 0;  // the number of that request
};

}  // namespace

std::optional<raft::Duration> forming_limit(const scenario::Scenario& scenario) {
  const raft::Duration usual =
      std::max(kMinFormingLimit, kFormingLimitPerScale * scenario::factor_of_limits(scenario));
  std::optional<raft::Duration> limit;
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    if (kind->speaks.serves_late)
      limit = std::max(limit, std::optional(kind->server().serves_within.value_or(usual)));
  }
  return limit;
}

Running begin_forming(raft::Time started, raft::Duration limit, raft::NodeId last,
                      RunContext& context) {
  return std::make_unique<RunningFormation>(started, limit, last, context);
}

}  // namespace run
