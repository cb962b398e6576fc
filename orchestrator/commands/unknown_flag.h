// SPDX-License-Identifier: Apache-2.0
// Finds the flag that was meant, by its meaning in other tools or by its spelling.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/commands/manual.h"

namespace commands {

// The lines of the error about `word`, such as "--since=1s". `all` are all commands.
std::string unknown_flag_text(const std::string& word, const CommandHelp& command,
                              const std::vector<CommandHelp>& all);

}  // namespace commands
