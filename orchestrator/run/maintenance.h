// SPDX-License-Identifier: Apache-2.0
// The actions and commands that run on servers' nodes. They go on if their step is given up.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "node/protocol/protocol.h"

namespace run {

class RunContext;

class Maintenance {
 public:
  explicit Maintenance(RunContext& run) : run_(run) {}

  // Returns the id for take_end(). Work with a `name` is logged as a disturbance of the node.
  std::uint64_t begin(raft::NodeId node, node::Maintain order, const std::string& name);
  // Once, after the work has ended.
  std::optional<node::Maintained> take_end(std::uint64_t id);
  // Whether a server is still shutting down or restarting, even if its step has timed out.
  bool awaits_restart() const;

  // No file in the shared folder is older than this; 0 if no action has written there.
  raft::Time oldest_backup() const;

  void on_maintained(const node::Maintained& end);
  void on_exited(raft::NodeId node);
  void run_due();
  std::optional<raft::Time> wake_at() const;

 private:
  struct Work {
    raft::NodeId node;
    raft::Time deadline{};
    std::string fault_id;  // empty if it is not logged
    // For a request, and an action that stops its server: the work goes on until then, even after
    // `deadline`.
    std::optional<raft::Time> restart_due{};
    bool stops = false;
    std::string backup{};  // its name, if it may write one
    raft::Time began{};
    std::optional<bool> needs_leader{};  // false: a follower
    bool is_misaimed = false;
  };

  bool is_misaimed(const Work& work) const;

  template <class Predicate>
  void abort_if(const Predicate& is_it, const char* why);

  RunContext& run_;
  std::map<std::uint64_t, Work> running_;
  std::map<std::uint64_t, node::Maintained> ended_;
  std::map<std::string, raft::Time> backups_;  // by action: the start of its latest success
  unsigned logged_ = 0;
};

bool uses_shared_folder(const std::vector<std::string>& command);

}  // namespace run
