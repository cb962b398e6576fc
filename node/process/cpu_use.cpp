// SPDX-License-Identifier: Apache-2.0
#include "node/process/cpu_use.h"

#include "node/process/descendants.h"

namespace node {
namespace {

bool has_runnable_thread(pid_t process) {
  TaskIds threads = TaskIds::of_threads(process);
  while (const auto tid = threads.next()) {
    if (const auto thread = thread_stat(*tid); thread && thread->state == 'R') return true;
  }
  return false;
}

}  // namespace

CpuUse cpu_use_below(pid_t root) {
  CpuUse use;
  long ticks = process_stat(root).value_or(TaskStat{}).reaped_ticks;
  for (const TaskStat& process : descendants_of(root)) {
    ticks += process.own_ticks + process.reaped_ticks;
    use.is_runnable = use.is_runnable || has_runnable_thread(process.pid);
  }
  use.time = time_of_ticks(ticks);
  return use;
}

}  // namespace node
