// SPDX-License-Identifier: Apache-2.0
// The programs that a node's host has started under the scheduler. This class does the work of
// their keepers (node/hosts/program/keeper.h): a program is over when its first process has ended
// and none of the others is left.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "orchestrator/supervisor/serial/process_calls.h"
#include "orchestrator/supervisor/serial/serial_supervisor.h"

namespace supervisor {

class Programs {
 public:
  using End = SerialSupervisor::End;

  Programs(Tasks& tasks, ProcessCalls& signals) : tasks_(tasks), signals_(signals) {}
  ~Programs();
  Programs(const Programs&) = delete;

  // `pid` is a new child of this process.
  int add(pid_t pid, int output, Exec exec);
  // SIGKILL is for all its processes. After SIGTERM, its orphans get one too.
  void signal(int program, int number);
  void kill_all();
  End collect(int program);
  std::uint64_t collected() const {
    return static_cast<std::uint64_t>(started_) - programs_.size();
  }
  // Call it after each call of a thread.
  void settle();

 private:
  struct Program {
    pid_t first = 0;
    proxy::Descriptor output{};
    Family* family = nullptr;
    bool is_terminating = false;
    std::set<pid_t> told{};
    std::optional<End> end{};  // of the first process
  };

  std::vector<Process*> running_in(const Program& program);
  void tend(Program& program);

  Tasks& tasks_;
  ProcessCalls& signals_;
  std::map<int, Program> programs_;
  int started_ = 0;
};

}  // namespace supervisor
