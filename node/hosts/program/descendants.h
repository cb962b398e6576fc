// SPDX-License-Identifier: Apache-2.0
// Finds the processes below one, and sends signals to them all.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <sys/types.h>

namespace node {

struct ListedProcess {
  pid_t pid = 0;
  pid_t parent = 0;
  char state = 0;  // as in proc_pid_stat(5)
  std::string name{};
};
using ListedProcesses = std::vector<ListedProcess>;

// Parents come before their children.
ListedProcesses descendants_of(pid_t root);

// Sends SIGSTOP to each process that is not stopped. Returns true if none of them was running.
// One that was may have forked meanwhile, so a pause takes new lists and calls until then.
bool pause_all(const ListedProcesses& processes);
void resume_all(const ListedProcesses& processes);
void kill_all(const ListedProcesses& processes);

// The name of the keeper (keeper.h) of a server's process, by its place in the kind.
std::string keeper_name_of(std::size_t process);

}  // namespace node
