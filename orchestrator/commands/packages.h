// SPDX-License-Identifier: Apache-2.0
// `squall --packages COMMAND ARGUMENT...`, by which the script ./squall learns what to install.
#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>

namespace commands {

// The packages of the kinds that this command may start. Mistakes are left to the command.
std::set<std::string> packages_for(std::string_view command,
                                   std::span<const std::string_view> arguments);

}  // namespace commands
