// SPDX-License-Identifier: Apache-2.0
// A client of the finish. It retries until the finish itself times out.
#pragma once

#include <optional>
#include <set>

#include "orchestrator/run/run_context.h"

namespace run {

class Caller {
 public:
  Caller(const char* name, const RunContext& context);

  bool idle() const { return client_.idle(); }
  raft::Time wake_at() const { return client_.wake_at().value_or(raft::Time::max()); }
  // The outcome of the latest operation, if it is over and took effect.
  const std::optional<evidence::Operation>& ok() const { return ok_; }
  // The same for any outcome.
  const std::optional<evidence::Operation>& end() const { return end_; }
  // A unique name for the next operation: "final.7".
  std::string next_id() const {
    return client_.name() + '.' + std::to_string(client_.request() + 1);
  }

  // Since that time, a node has served an operation after this client had given up on it.
  bool was_answered_late(raft::Time since) const { return answered_late_at_ >= since; }
  // The node was asked, and has not even sent an error.
  bool is_silent(raft::NodeId node) const {
    return asked_.contains(node) && !heard_.contains(node);
  }

  void invoke(const node::Operation& operation, RunContext& context, Conduct conduct = {});
  void prefer(raft::NodeId node) { client_.prefer(node); }
  void wake(RunContext& context);
  void on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context);
  void give_up(RunContext& context);

 private:
  template <class Act>
  void act(RunContext& context, const Act& action);

  Client client_;
  bool sessions_;
  std::optional<raft::Time> answered_late_at_;
  std::optional<evidence::Operation> ok_;
  std::optional<evidence::Operation> end_;
  std::set<raft::NodeId> asked_;
  std::set<raft::NodeId> heard_;
};

}  // namespace run
