// SPDX-License-Identifier: Apache-2.0
// One of the processes of a server's node, across its starts: whether it is ready, and the state
// that faults have ordered for it.
#pragma once

#include <optional>
#include <string>

#include "node/hosts/server/lifecycle/readiness.h"
#include "node/hosts/server/lifecycle/watched_process.h"
#include "node/protocol/protocol.h"

namespace node {

class NodeProcess {
 public:
  // `index` is its place among the processes of the kind.
  NodeProcess(raft::NodeId self, const ServerProcess& spec, std::size_t index)
      : self_(self),
        spec_(spec),
        index_(index),
        readiness_(self, spec, site_of_this_process(), false) {}

  const ServerProcess& spec() const { return spec_; }
  bool is_main() const { return index_ == 0; }
  bool runs() const { return process_.has_value(); }
  bool is_ready() const { return is_ready_; }
  // It is ready, and no signal is ordered or in effect.
  bool is_steady() const {
    return is_ready_ && !is_draining_ && ordered_ == ProcessState::running &&
           signalled_ == ordered_;
  }
  // No fault keeps it down.
  bool may_run() const { return ordered_ < ProcessState::terminated; }
  bool wants_to_start() const { return !runs() && may_run() && held_back_ <= raft::Duration{}; }
  // It does not start until await_readiness() has counted this time.
  void hold_back(raft::Duration time) { held_back_ = time; }

  void start(WatchedProcess::Plan plan, Poller& poller, unsigned bit);
  // Returns the time since its start, without its pauses. Throws as Readiness does.
  raft::Duration await_readiness(raft::Duration elapsed);
  std::string why_not_ready() const;

  struct End {
    Program::End how;
    OutputTail tail;
    bool was_ready = false;
    bool was_ordered = false;
  };
  struct News {
    WatchedProcess::News output{};  // each line begins with the name of the process, if it has one
    std::optional<End> end{};
  };
  News read();

  void order(ProcessState state) { ordered_ = state; }
  // Sends the signals that the order asks for. Returns true if the process is in the ordered state.
  bool obey();
  // Precondition: runs(). If the signal `stops` it, its next end counts as ordered.
  void signal(int number, bool stops);
  bool is_draining() const { return is_draining_; }
  // Ends the process, and waits for that.
  void drop();

 private:
  std::string named_lines(std::string_view bytes);

  raft::NodeId self_;
  const ServerProcess& spec_;
  std::size_t index_;
  std::optional<WatchedProcess> process_;
  Readiness readiness_;
  raft::Duration waited_{};
  raft::Duration held_back_{};
  bool is_ready_ = false;
  ProcessState ordered_ = ProcessState::running;
  ProcessState signalled_ = ProcessState::running;
  bool is_stopped_ = false;   // in a pause
  bool is_draining_ = false;  // it has got a signal on which it exits
  bool is_within_line_ = false;
};

// "the server", or "the process sentinel"
std::string title_of(const ServerProcess& process);

}  // namespace node
