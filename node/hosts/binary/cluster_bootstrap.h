// SPDX-License-Identifier: Apache-2.0
// Bootstraps a cluster from its running nodes: runs the kind's `initiate` commands, and polls
// `formed` until it succeeds. Both run before the first step, and never again. The functions throw
// std::runtime_error: a command that fails is a mistake in the kind, not one of the server.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "node/hosts/binary/server_commands.h"

namespace node {

class ClusterBootstrap {
 public:
  using Log = std::function<void(std::string_view line)>;

  // `bit` is in poller.readable() when read() has something to do.
  ClusterBootstrap(const ServerSpec& spec, const ServerCommands& commands, Poller& poller,
                   unsigned bit, Log log)
      : spec_(spec), commands_(commands), poller_(poller), bit_(bit), log_(std::move(log)) {}

  // All nodes are ready. One of them `initiates`.
  void begin(bool initiates);
  void on_pulse(raft::Duration elapsed);
  bool needs_pulse() const { return !initiate_.empty() || !why_not_formed_.empty(); }
  void read();
  void give_up();

  // Why this node does not count the cluster as formed; empty if it does.
  std::string awaits() const;

 private:
  void start_next();
  void on_answer(std::string why_not);
  std::string command_title() const;

  const ServerSpec& spec_;
  const ServerCommands& commands_;
  Poller& poller_;
  const unsigned bit_;
  const Log log_;

  std::deque<ServerSpec::Command> initiate_;  // the commands that have not ended
  std::string why_not_formed_;                // empty once `formed` has succeeded
  std::optional<WatchedProcess> process_;
  raft::Duration waited_{};  // since the last start or end of a command
};

}  // namespace node
