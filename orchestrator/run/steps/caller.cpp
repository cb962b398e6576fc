// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/caller.h"

#include "orchestrator/scenario/kinds/kinds.h"

namespace run {

Caller::Caller(const char* name, const RunContext& context)
    : client_({.name = name,
               .nodes = context.view().size(),
               .request_timeout =
                   context.scenario().workload.value_or(scenario::WorkloadSpec{}).request_timeout,
               .give_up_after = context.finish_timeout(),
               .seed = context.scenario().seed,
               .sessions = scenario::offers(context.scenario(), scenario::can::kSessions),
               .numbers_attempts = scenario::numbers_attempts(context.scenario()),
               .has_clerk = scenario::has_clerks(context.scenario())}),
      sessions_(scenario::offers(context.scenario(), scenario::can::kSessions)) {}

template <class Act>
void Caller::act(RunContext& context, const Act& action) {
  context.with_clients([&](ClientOutput& out) {
    action(out);
    for (const Request& request : out.requests)
      asked_.insert(request.to);
    if (out.history.empty()) return;
    ok_.reset();
    end_.reset();
    if (client_.idle()) end_ = out.history.back();
    if (out.history.back().phase == evidence::Operation::Phase::ok) ok_ = out.history.back();
  });
}

void Caller::invoke(const node::Operation& operation, RunContext& context, Conduct conduct) {
  act(context, [&](ClientOutput& out) {
    client_.invoke(operation, context.now(), out, std::move(conduct));
  });
}

void Caller::wake(RunContext& context) {
  if (context.now() < wake_at()) return;
  act(context, [&](ClientOutput& out) { client_.on_wake(context.now(), out); });
}

void Caller::on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context) {
  if (reply.client != client_.name()) return;
  heard_.insert(from);
  // Without sessions a write gets one attempt, so that must last long enough for this kind.
  const bool served = std::holds_alternative<node::OpResult>(reply.outcome);
  if (!sessions_ && served && !ok_ && client_.is_outdated(reply)) {
    answered_late_at_ = context.now();
    client_.double_timeout();
  }
  act(context, [&](ClientOutput& out) { client_.on_reply(from, reply, context.now(), out); });
}

void Caller::give_up(RunContext& context) {
  act(context, [&](ClientOutput& out) { client_.give_up(context.now(), out); });
}

}  // namespace run
