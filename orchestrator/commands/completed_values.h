// SPDX-License-Identifier: Apache-2.0
// The values that the shell offers for options and arguments.
#pragma once

#include <map>
#include <set>
#include <string>

#include "orchestrator/commands/manual.h"

namespace commands {

// By the name of the list. A value of "scenarios" may follow `builtin:`.
using ValueLists = std::map<std::string, std::set<std::string>>;
ValueLists completed_values();

// The name of the option's list; empty if it has none.
std::string list_of(const CommandHelp& command, const OptionHelp& option);

}  // namespace commands
