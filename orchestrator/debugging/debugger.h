// SPDX-License-Identifier: Apache-2.0
// gdb or Delve, attached to a process of a node, with the user at its prompt.
#pragma once

#include <filesystem>

#include "orchestrator/debugging/debug_request.h"
#include "orchestrator/inspect/inspector.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/result.h"

namespace debugging {

// The process for a debugger or a core file. For a node within this process, it is this one.
squall::Result<inspect::Process> choose_process(const inspect::Inspector& inspector,
                                                raft::NodeId node, const std::string& wanted);

class Debugger {
 public:
  // Returns when the user lets the process go on for the first time, or has quit.
  Debugger(inspect::Inspector& inspector, raft::NodeId node, const inspect::Process& process,
           const Request& request);

  // Call it often. It returns when the debugger has no thread stopped.
  void attend();
  bool is_attached() const;
  bool has_process_ended() const;
  // Call it before each step of a node within this process.
  void before_step(raft::NodeId node);

 private:
  inspect::Inspector& inspector_;
  const raft::NodeId node_;
  const pid_t process_;
  const proxy::Descriptor pidfd_;
  raft::Time next_poll_{};  // in real time
};

// `file` must not exist. Throws std::runtime_error.
void write_core_file(inspect::Inspector& inspector, raft::NodeId node, pid_t process,
                     const std::filesystem::path& file);

}  // namespace debugging
