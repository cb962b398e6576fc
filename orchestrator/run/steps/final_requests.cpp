// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/final_requests.h"

#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// A new leader may renew each lease, and an acquire without an answer may be granted late.
raft::Duration time_for_final_requests(RunContext& context) {
  const raft::Duration elections =
      10 * context.scenario().cluster.settings.raft.election_timeout_max;
  const std::optional<raft::Duration> timer = context.workload()->usage()->final_timer();
  const raft::Duration recovery =
      context.workload()->usage()->awaits_recovery()
          ? scenario::terms_of(context.scenario()).promises.grace(elections / 10)
          : raft::Duration{};
  return 3 * timer.value_or(context.scaled(std::chrono::seconds(1))) + elections + recovery;
}

}  // namespace

FinalRequests::FinalRequests(Caller& caller, RunContext& context)
    : caller_(caller),
      began_(context.now()),
      deadline_(began_ + time_for_final_requests(context)),
      pause_(context.scaled(std::chrono::milliseconds(20))),
      next_at_(began_) {
  context.workload()->run_for_finish(context.now());
}

bool FinalRequests::advance(RunContext& context) {
  Workload& workload = *context.workload();
  caller_.wake(context);
  if (open_ && caller_.idle()) {
    workload.usage()->on_end(workloads::OperationGenerator::kFinalClient, *open_,
                             caller_.end().value());
    open_.reset();
    next_at_ = context.now() + workload.usage()->final_pause();
    if (!caller_.ok()) next_at_ += pause_;
  }
  const bool is_late = context.now() >= deadline_;
  if (!open_ && !has_asked_all_ && !is_late && context.now() >= next_at_) {
    open_ = workload.usage()->next_final(caller_.next_id());
    has_asked_all_ = !open_;
    // An acquire that its client abandons may still take the lock, and the wait starts over.
    Conduct conduct{.request_timeout = workload.give_up_after()};
    if (const raft::NodeId node = workload.usage()->final_node(); node != raft::NodeId{})
      conduct = {.only = {node}, .retry = false, .give_up_after = workload.give_up_after()};
    if (open_) caller_.invoke(*open_, context, conduct);
  }
  if (!is_late && !(has_asked_all_ && workload.is_finished())) return false;
  caller_.give_up(context);
  workload.pause(context.now());
  context.give_up_clients();
  return true;
}

raft::Time FinalRequests::wake_at() const {
  if (has_asked_all_) return deadline_;
  return std::min(deadline_, open_ ? caller_.wake_at() : next_at_);
}

}  // namespace run
