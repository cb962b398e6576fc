// SPDX-License-Identifier: Apache-2.0
// Looks inside the servers after the final reads: samples their replicas until they are level, and
// runs the kind's final check.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// Lag is no violation, so the finish does not wait long for a replica.
constexpr int kElectionsToLevel = 5;

class FinalInspection final : public RunningStep {
 public:
  explicit FinalInspection(RunContext& context)
      : command_(scenario::kind_of(context.scenario().cluster.settings).final_check),
        began_(context.now()),
        sampling_until_(began_ +
                        kElectionsToLevel *
                            context.scenario().cluster.settings.raft.election_timeout_max) {
    if (context.sampler() != nullptr) context.sampler()->hurry(began_);
  }

  bool advance(RunContext& context) override {
    if (!check_) {
      if (!has_sampled(context)) return false;
      if (command_.empty()) return true;
      start_check(context);
    }
    const auto end = context.maintenance().take_end(check_.value());
    if (!end) return false;
    const std::string program = std::filesystem::path(command_.front()).filename();
    const bool is_done = end->outcome == node::Maintained::Outcome::done;
    outcome =
        StepResult{is_done, fmt::format("the final check by {} passes", program),
                   is_done ? "it does" : end->text,
                   end->outcome == node::Maintained::Outcome::aborted ? Expectation::About::scenario
                                                                      : Expectation::About::safety};
    return true;
  }

  std::optional<raft::Time> wake_at() const override {
    return check_ ? std::nullopt : std::optional(sampling_until_);
  }

 private:
  bool has_sampled(RunContext& context) const {
    if (context.sampler() == nullptr || context.now() >= sampling_until_) return true;
    const auto& round = context.sampler()->last_round();
    if (!round || round->began < began_ || !round->is_level) return false;
    const ClusterView& view = context.view();
    return std::ranges::all_of(view.configuration().members(), [&](raft::NodeId node) {
      return !view.is_running(node) || round->sampled.contains(node);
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
  raft::Time sampling_until_;
  std::optional<std::uint64_t> check_;
};

}  // namespace

Running begin_final_inspection(RunContext& context) {
  return std::make_unique<FinalInspection>(context);
}

}  // namespace run
