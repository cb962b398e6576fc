// SPDX-License-Identifier: Apache-2.0
// Looks inside the servers after the final reads: waits until their replicas are level, or else
// their logs as the wire shows them, and runs the kind's final check.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/run/steps/log_levels.h"
#include "orchestrator/run/steps/member_timeout.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// Positions may move without any client, so the finish does not wait long for equal ones.
constexpr int kElectionsToLevel = 5;

// A leader may rely on what a node had acknowledged before a power loss, and never send it again.
bool judges_logs(RunContext& context) {
  const scenario::Scenario& scenario = context.scenario();
  const bool may_forget =
      !checks::can_rely_on(checks::on::kSurvivingPowerLoss, scenario::terms_of(scenario)) &&
      scenario::disk_needs_of(scenario).changes;
  return context.sampler() == nullptr && !may_forget &&
         scenario::offers(scenario, scenario::can::kWire) &&
         scenario::offers(scenario, scenario::can::kRequests);
}

class FinalInspection final : public RunningStep {
 public:
  explicit FinalInspection(RunContext& context)
      : command_(scenario::kind_of(context.scenario().cluster.settings).server().final_check),
        began_(context.now()),
        interval_(context.scenario().cluster.settings.raft.election_timeout_max),
        grace_(context.with_start_up(
            scenario::terms_of(context.scenario()).promises.grace(interval_))),
        poll_at_(began_),
        progress_at_(began_) {
    if (!judges_logs(context)) return;
    logs_.emplace();
    interval_ = context.scenario().cluster.settings.raft.heartbeat_interval;
  }

  bool advance(RunContext& context) override {
    if (!check_) {
      if (!has_settled(context)) return false;
      if (command_.empty()) return true;
      start_check(context);
    }
    const auto end = context.maintenance().take_end(check_.value());
    if (!end) return false;
    const std::string program = std::filesystem::path(command_.front()).filename();
    const bool is_done = end->outcome == node::Maintained::Outcome::done;
    const bool has_ended = is_done || end->outcome == node::Maintained::Outcome::failed;
    outcome = StepResult{is_done, fmt::format("the final check by {} passes", program),
                         is_done ? "it does" : end->text,
                         has_ended ? Expectation::About::safety : Expectation::About::scenario};
    return true;
  }

  std::optional<raft::Time> wake_at() const override {
    return check_ ? std::nullopt : std::optional(poll_at_);
  }

 private:
  // Waits for the members' replicas and member lists to agree, for as long as a replica advances.
  bool has_settled(RunContext& context) {
    std::vector<raft::NodeId> members = context.view().configuration().members();
    std::erase_if(members, [&](raft::NodeId node) { return !context.view().is_running(node); });
    const bool are_level = logs_ ? have_logs(members, context) : are_sampled(members, context);
    if (are_level && name_same_members(members, context)) return true;
    if (context.now() >= poll_at_) {
      if (logs_ && !asked_) asked_ = context.request_status();
      poll_at_ = context.now() + interval_;
      if (context.sampler() != nullptr) context.sampler()->hurry(context.now());
    }
    const raft::Duration waited = context.now() - progress_at_;
    const auto has_time_left = [&](const auto& one) {
      return !timeout_.has_expired(one.first, waited, grace_, context);
    };
    if (std::ranges::count_if(behind_, has_time_left) > 0 || waited < grace_) return false;
    for (const auto& [node, position] : behind_) {
      context.record_overdue(
          checks::kMemberBehind, node, grace_,
          fmt::format("stayed at position {} of {} for {}", position,
                      logs_ ? logs_->target() : context.sampler()->last_round()->highest,
                      scenario::duration_text(grace_)));
    }
    return true;
  }

  bool have_logs(const std::vector<raft::NodeId>& members, const RunContext& context) {
    if (asked_ && context.all_answered(*asked_)) {
      asked_.reset();
      std::map<raft::NodeId, node::LogProgress> answers;
      for (const raft::NodeId node : members) {
        const std::optional<node::Status>& answer = context.view().at(node).answer;
        if (answer && answer->progress) answers[node] = *answer->progress;
      }
      if (logs_->on_answers(answers)) progress_at_ = context.now();
      behind_ = logs_->behind();
      have_logs_ = behind_.empty();
    }
    return have_logs_;
  }

  bool are_sampled(const std::vector<raft::NodeId>& members, RunContext& context) {
    if (context.sampler() == nullptr) return true;
    const auto& round = context.sampler()->last_round();
    if (!round || round->began < began_) return false;
    for (const raft::NodeId node : members) {
      if (!round->sampled.contains(node)) continue;
      if (!round->behind.contains(node)) {
        behind_.erase(node);
      } else if (!behind_.contains(node) || behind_[node] < round->behind.at(node)) {
        behind_[node] = round->behind.at(node);
        progress_at_ = context.now();
      }
    }
    const auto is_sampled = [&round](raft::NodeId node) { return round->sampled.contains(node); };
    return behind_.empty() && std::ranges::all_of(members, is_sampled) &&
           (round->is_level || context.now() >= began_ + kElectionsToLevel * interval_);
  }

  static bool name_same_members(const std::vector<raft::NodeId>& members,
                                const RunContext& context) {
    if (!scenario::offers(context.scenario(), scenario::can::kLeader)) return true;
    const raft::Configuration& latest = context.view().configuration();
    return std::ranges::all_of(members, [&](raft::NodeId node) {
      const std::optional<node::Status>& status = context.view().at(node).status;
      return !status || status->configuration == latest;
    });
  }

  // A node that has refused its damaged files would fail any check of them.
  void start_check(RunContext& context) {
    const ClusterView& view = context.view();
    std::vector<raft::NodeId> members = view.configuration().members();
    const raft::NodeId first = members.front();
    std::erase_if(members, [&view](raft::NodeId node) { return !view.is_running(node); });
    check_ = context.maintenance().begin(
        members.empty() ? first : members.front(),
        {.command = command_, .states = members, .timeout = context.finish_timeout()}, {});
  }

  const std::vector<std::string>& command_;
  raft::Time began_;
  raft::Duration interval_;
  raft::Duration grace_;
  raft::Time poll_at_;
  raft::Time progress_at_;
  MemberTimeout timeout_;
  std::optional<LogLevels> logs_;       // in place of replicas
  std::optional<std::uint64_t> asked_;  // for the members' status
  bool have_logs_ = false;
  std::map<raft::NodeId, std::uint64_t> behind_;  // with their positions
  std::optional<std::uint64_t> check_;
};

}  // namespace

Running begin_final_inspection(RunContext& context) {
  return std::make_unique<FinalInspection>(context);
}

}  // namespace run
