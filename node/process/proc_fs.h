// SPDX-License-Identifier: Apache-2.0
// Reads processes and threads from /proc. Nothing here allocates, so a signal handler and the child
// of a fork may call it.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string_view>

#include <sys/types.h>
#include <unistd.h>

#include "proxy/edge/descriptor.h"

namespace node {

// The fields of proc_pid_stat(5) that squall uses.
struct TaskStat {
  pid_t pid = 0;
  pid_t parent = 0;
  char state = 0;
  std::array<char, 16> comm{};  // null-terminated
  long own_ticks = 0;           // user and system time
  long reaped_ticks = 0;        // the same, of the children that it has waited for

  std::string_view name() const { return comm.data(); }
};

// The text of a stat file after "PID (NAME)". A name may contain spaces and parentheses.
std::string_view stat_fields(std::string_view stat);
std::optional<TaskStat> parse_stat(std::string_view stat);

// Nothing if it is gone. The times of a process are those of all its threads, but its state is that
// of its first thread.
std::optional<TaskStat> process_stat(pid_t pid);
std::optional<TaskStat> thread_stat(pid_t tid);

std::chrono::milliseconds time_of_ticks(long ticks);

// Lists the IDs of all processes, or those of one process's threads.
class TaskIds {
 public:
  static TaskIds of_processes() { return TaskIds(0); }
  static TaskIds of_threads(pid_t process) { return TaskIds(process); }

  bool is_readable() const { return folder_.get() >= 0; }
  std::optional<pid_t> next();

 private:
  explicit TaskIds(pid_t process);

  proxy::Descriptor folder_;
  alignas(8) std::array<char, 4096> entries_{};
  ssize_t size_ = 0;
  ssize_t at_ = 0;
};

// Visits the PID of each child of this process. Returns false if there is no /proc. It scans all
// processes, because not every kernel has the file task/TID/children.
template <class Visit>
bool for_each_child(const Visit& visit) {
  TaskIds processes = TaskIds::of_processes();
  while (const auto pid = processes.next()) {
    if (const auto stat = process_stat(*pid); stat && stat->parent == ::getpid()) visit(*pid);
  }
  return processes.is_readable();
}

}  // namespace node
