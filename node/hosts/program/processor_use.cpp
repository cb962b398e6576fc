// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/processor_use.h"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include <unistd.h>

#include "node/hosts/program/descendants.h"

namespace node {
namespace {

// All 0 if the process or thread is gone.
struct TaskStat {
  char state = 0;
  long own_ticks = 0;
  long reaped_ticks = 0;
};

// "PID (NAME) STATE", ten more fields, and then two numbers of ticks for the process and two for
// its reaped children.
TaskStat task_stat_in(const std::filesystem::path& folder) {
  constexpr int kFieldsBeforeTicks = 10;
  std::string text;
  std::getline(std::ifstream(folder / "stat"), text, '\0');
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  TaskStat stat;
  fields >> stat.state;
  for (int field = 0; field < kFieldsBeforeTicks; ++field)
    fields >> text;
  for (long* sum : {&stat.own_ticks, &stat.own_ticks, &stat.reaped_ticks, &stat.reaped_ticks}) {
    if (long ticks = 0; fields >> ticks) *sum += ticks;
  }
  return stat;
}

// The state of a process is that of its first thread alone.
bool has_runnable_thread(const std::filesystem::path& process) {
  std::error_code gone;
  for (std::filesystem::directory_iterator thread(process / "task", gone), end; thread != end;
       thread.increment(gone)) {
    if (task_stat_in(*thread).state == 'R') return true;
  }
  return false;
}

std::filesystem::path proc_folder_of(pid_t pid) {
  return "/proc/" + std::to_string(pid);
}

}  // namespace

ProcessorUse processor_use_below(pid_t root) {
  ProcessorUse use;
  long ticks = task_stat_in(proc_folder_of(root)).reaped_ticks;
  for (const ListedProcess& process : descendants_of(root)) {
    const std::filesystem::path folder = proc_folder_of(process.pid);
    const TaskStat stat = task_stat_in(folder);
    ticks += stat.own_ticks + stat.reaped_ticks;
    use.is_runnable = use.is_runnable || has_runnable_thread(folder);
  }
  use.time = std::chrono::milliseconds(ticks * 1000 / ::sysconf(_SC_CLK_TCK));
  return use;
}

}  // namespace node
