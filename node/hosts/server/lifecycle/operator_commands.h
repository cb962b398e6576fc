// SPDX-License-Identifier: Apache-2.0
// Runs the commands of an operator beside a node's server: those of actions, of `run` steps and of
// the final check. One that fails never ends the node.
#pragma once

#include <functional>
#include <list>
#include <string>

#include "node/hosts/server/lifecycle/server_commands.h"
#include "node/protocol/protocol.h"

namespace node {

class OperatorCommands {
 public:
  using Log = std::function<void(std::string_view line)>;
  using Answer = std::function<void(Maintained end)>;

  // `bit` is in poller.readable() when read() has something to do.
  OperatorCommands(const ServerCommands& commands, Poller& poller, unsigned bit, Log log,
                   Answer answer)
      : commands_(commands),
        poller_(poller),
        bit_(bit),
        log_(std::move(log)),
        answer_(std::move(answer)) {}

  void start(const Maintain& order, const ServerSpec::Command& command);
  void on_pulse(raft::Duration elapsed);
  bool needs_pulse() const { return !running_.empty(); }
  void read();
  void kill_all() { running_.clear(); }

 private:
  struct Running {
    Running(const Maintain& order, std::string title, const WatchedProcess::Plan& plan,
            Poller& poller, unsigned bit)
        : id(order.id), name(std::move(title)), left(order.timeout), process(plan, poller, bit) {}

    std::uint64_t id;
    std::string name;
    raft::Duration left;
    WatchedProcess process;
  };

  // Returns true if the command has ended.
  bool read_from(Running& one);

  const ServerCommands& commands_;
  Poller& poller_;
  const unsigned bit_;
  const Log log_;
  const Answer answer_;
  std::list<Running> running_;
};

}  // namespace node
