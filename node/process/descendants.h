// SPDX-License-Identifier: Apache-2.0
// Finds the processes below one, and sends signals to them all.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "node/process/proc_fs.h"

namespace node {

using ListedProcesses = std::vector<TaskStat>;

// Parents come before their children.
ListedProcesses descendants_of(pid_t root);
// Usually oldest first. Most kernels list them, which spares a scan of all processes, but that list
// may miss a child while another one ends.
std::vector<pid_t> children_of(pid_t parent);

// Sends SIGSTOP to each process that is not stopped. Returns true if none of them was running.
// One that was may have forked meanwhile, so a pause takes new lists and calls until then.
bool pause_all(const ListedProcesses& processes);
void resume_all(const ListedProcesses& processes);
void kill_all(const ListedProcesses& processes);

// The name of the keeper (keeper.h) of a server's process, by its place in the kind.
std::string keeper_name_of(std::size_t process);

}  // namespace node
