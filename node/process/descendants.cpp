// SPDX-License-Identifier: Apache-2.0
#include "node/process/descendants.h"

#include <csignal>
#include <fstream>
#include <map>
#include <ranges>

#include <fmt/format.h>

namespace node {

ListedProcesses descendants_of(pid_t root) {
  std::multimap<pid_t, TaskStat> by_parent;
  TaskIds all = TaskIds::of_processes();
  while (const auto pid = all.next()) {
    if (const auto process = process_stat(*pid)) by_parent.emplace(process->parent, *process);
  }
  ListedProcesses found{{.pid = root}};
  for (std::size_t at = 0; at < found.size(); ++at) {
    while (const auto child = by_parent.extract(found[at].pid))
      found.push_back(child.mapped());
  }
  found.erase(found.begin());
  return found;
}

std::vector<pid_t> children_of(pid_t parent) {
  static const bool kHasLists = ::access("/proc/thread-self/children", R_OK) == 0;
  std::vector<pid_t> children;
  if (!kHasLists) {
    for (const TaskStat& one : descendants_of(parent)) {
      if (one.parent == parent) children.push_back(one.pid);
    }
    return children;
  }
  TaskIds threads = TaskIds::of_threads(parent);
  while (const auto id = threads.next()) {
    std::ifstream list(fmt::format("/proc/{}/task/{}/children", parent, *id));
    for (pid_t child = 0; list >> child;)
      children.push_back(child);
  }
  return children;
}

// A process in the state D runs no code of its own before it stops. It may stay in that state, as
// the parent of a stopped child of vfork() does.
bool pause_all(const ListedProcesses& processes) {
  bool was_at_rest = true;
  for (const TaskStat& process : processes) {
    if (process.state == 'T' || ::kill(process.pid, SIGSTOP) != 0) continue;
    if (process.state == 'R' || process.state == 'S') was_at_rest = false;
  }
  return was_at_rest;
}

// Children continue first, so that no parent finds its child stopped.
void resume_all(const ListedProcesses& processes) {
  for (const auto& process : processes | std::views::reverse)
    ::kill(process.pid, SIGCONT);
}

// All stop first, so that none reacts to the end of another. The keepers kill any that is newer.
void kill_all(const ListedProcesses& processes) {
  for (const int signal : {SIGSTOP, SIGKILL}) {
    for (const TaskStat& process : processes)
      ::kill(process.pid, signal);
  }
}

std::string keeper_name_of(std::size_t process) {
  return "squall-keeper-" + std::to_string(process);
}

}  // namespace node
