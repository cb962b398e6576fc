// SPDX-License-Identifier: Apache-2.0
// Waits for servers without a driver, before the first step and after the last one. No request can
// show that they serve, so only the kind's own commands and some time stand for that.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// With their default timeouts, the common servers elect a leader within this time.
constexpr raft::Duration kTimeToElect = std::chrono::seconds(3);
constexpr raft::Duration kHostPollInterval{50'000};

class QuietStart final : public RunningStep {
 public:
  QuietStart(raft::Duration limit, raft::Duration quiet, raft::Time now)
      : limit_(limit), quiet_(quiet), deadline_(now + limit), look_at_(now) {}

  bool advance(RunContext& context) override {
    if (context.now() < look_at_) return false;
    if (is_quiet_) return true;
    const std::string awaited = asked_ ? awaited_by_hosts(context) : "no node has answered";
    if (awaited.empty()) {
      is_quiet_ = true;
      look_at_ = context.now() + quiet_;
      return quiet_ == raft::Duration{};
    }
    if (context.now() >= deadline_) {
      outcome = impossible("the servers start within " + scenario::duration_text(limit_), awaited);
      return true;
    }
    const std::uint64_t request = context.request_status();
    asked_ = asked_.value_or(request);
    look_at_ = context.now() + kHostPollInterval;
    return false;
  }

  std::optional<raft::Time> wake_at() const override { return look_at_; }

 private:
  std::string awaited_by_hosts(const RunContext& context) const {
    for (const raft::NodeId node : context.view().all()) {
      if (!context.view().is_running(node)) continue;
      const std::optional<node::Status>& answer = context.view().at(node).answer;
      if (!answer || answer->id < asked_) return node::node_name(node) + " has not answered";
      if (!answer->awaits.empty())
        return fmt::format("on {}, {}", node::node_name(node), answer->awaits);
    }
    return {};
  }

  raft::Duration limit_;
  raft::Duration quiet_;
  raft::Time deadline_;
  raft::Time look_at_;
  std::optional<std::uint64_t> asked_;  // the first status request
  bool is_quiet_ = false;
};

}  // namespace

Running begin_quiet_start(raft::Duration limit, RunContext& context) {
  const bool knows_when =
      !scenario::kind_of(context.scenario().cluster.settings).server().spec.formed.empty();
  return std::make_unique<QuietStart>(limit, knows_when ? raft::Duration{} : kTimeToElect,
                                      context.now());
}

Running begin_quiet_finish(RunContext& context) {
  const scenario::Scenario& scenario = context.scenario();
  const raft::Duration election = scenario.cluster.settings.raft.election_timeout_max;
  raft::Duration quiet = std::max(kTimeToElect, 2 * election);
  // An exit by design fails the run only after the grace period.
  if (!scenario::kind_of(scenario.cluster.settings).server().spec.restart_on.empty())
    quiet += scenario::terms_of(scenario).promises.grace(election);
  return std::make_unique<QuietStart>(context.finish_timeout(), quiet, context.now());
}

}  // namespace run
