// SPDX-License-Identifier: Apache-2.0
// The process that the user has started. It leaves the replay to a child, which a debugger may
// stop for any time. So it can always obey a signal, and clean up: it ends all processes, removes
// the replay's folder, and takes the terminal back.
#pragma once

#include <filesystem>
#include <functional>
#include <string_view>

#include "node/process/spawn.h"

namespace debugging {

// Calls `replay` in a child with an empty folder; it must end with leave(). Returns the exit code.
// This process must not have threads.
int guard(const std::function<void(const std::filesystem::path& scratch)>& replay);

// ---- In the child.

// Starts a debugger on the terminal, and returns its pidfd. It is a child of the guardian, and may
// outlive the replay. Its exit code replaces one of 0.
proxy::Descriptor start_debugger(const node::Executable& debugger);
// Ends the nodes and this process.
[[noreturn]] void leave(int exit_code);
// Prints squall's own lines, on stderr.
void say(std::string_view lines);

// ---- In its children, before their exec. These are async-signal-safe.

// Undoes what the replay has done to signals, descriptors and the choice of CPUs. The program ends
// with its parent.
void prepare_user_program() noexcept;
// For a shell or a debugger on a terminal: Ctrl-C is then for it, and no longer for squall.
void take_terminal() noexcept;

// As a shell reports the status of waitpid().
int exit_code_of_status(int status);

}  // namespace debugging
