// SPDX-License-Identifier: Apache-2.0
// Starts a Python script from a process that has done its imports. They would otherwise take most
// of the CPU time of a node's restart. Each start still gets a new process in the node's sandbox,
// so no state outlives a crash. A command asks for this with kPreloadOption, which Python ignores.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/hosts/site.h"

namespace supervisor {
class Filter;
}

namespace cluster {

class Sandbox;

// It stands directly before the script.
inline constexpr std::string_view kPreloadOption = "-Xsquall_preload";

// The other side is fork_server.py.
class ForkServer {
 public:
  using Words = std::vector<std::string>;

  // `command` ends with the script. `first` is the plan of its first start.
  ForkServer(Words command, const node::ChildPlan& first);
  ~ForkServer();
  ForkServer(const ForkServer&) = delete;

  // As Sandbox::spawn(), but the child enters `filter` and has no exec. Nothing if the imports have
  // failed: an ordinary start then shows why, or works. Throws HarnessError if they hang.
  std::optional<pid_t> spawn(const node::ChildPlan& plan, const Sandbox& sandbox,
                             const supervisor::Filter& filter) const;

 private:
  std::size_t script_at_;  // in the command
  proxy::Descriptor requests_;
  pid_t pid_ = 0;
};

// Those of one run, by their command. Runs share none, so that no run depends on an earlier one.
using ForkServers = std::map<ForkServer::Words, ForkServer>;

}  // namespace cluster
