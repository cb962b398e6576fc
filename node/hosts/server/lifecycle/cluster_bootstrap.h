// SPDX-License-Identifier: Apache-2.0
// Brings a running server into service: runs the kind's `initiate` commands, and then polls
// `after_start` and `formed` until each succeeds. Only `after_start` runs again, after a restart.
// The functions throw std::runtime_error: a command that fails is a mistake in the kind, not one of
// the server.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <string>

#include "node/hosts/server/lifecycle/server_commands.h"

namespace node {

class ClusterBootstrap {
 public:
  using Log = std::function<void(std::string_view line)>;

  // `bit` is in poller.readable() when read() has something to do.
  ClusterBootstrap(const ServerSpec& spec, const ServerCommands& commands, Poller& poller,
                   unsigned bit, Log log)
      : spec_(spec), commands_(commands), poller_(poller), bit_(bit), log_(std::move(log)) {}

  // At the node's first Go, the cluster `forms`, and one of its nodes `initiates`.
  void begin(bool forms, bool initiates);
  // The main process has become ready.
  void on_server_started();
  void on_pulse(raft::Duration elapsed);
  bool needs_pulse() const { return !initiate_.empty() || !polled_.empty(); }
  void read();
  void give_up();

  // Why this node does not count the cluster as formed; empty if it does.
  std::string awaits() const;

 private:
  struct Polled {
    const char* key;
    const ServerSpec::Command* command;
    std::string why_not{};  // its last answer
  };

  void start_next();
  void on_answer(std::string why_not);
  std::string command_title() const;

  const ServerSpec& spec_;
  const ServerCommands& commands_;
  Poller& poller_;
  const unsigned bit_;
  const Log log_;

  std::deque<ServerSpec::Command> initiate_;  // the commands that have not ended
  std::deque<Polled> polled_;                 // those that have not succeeded
  bool has_begun_ = false;
  std::optional<WatchedProcess> process_;
  raft::Duration waited_{};  // since the last start or end of a command
};

}  // namespace node
