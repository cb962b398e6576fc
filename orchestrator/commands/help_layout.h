// SPDX-License-Identifier: Apache-2.0
// The examples that begin the help of each command, and the groups of its options.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace commands {

// Lines with a heading; empty if `command` is none, and not "squall" either.
std::string examples_of(std::string_view command);

struct OptionGroup {
  std::string_view title;
  std::string_view names;  // each between spaces
};
// In the order of the help. The last one has all options that no other lists.
std::span<const OptionGroup> option_groups();
const OptionGroup& group_of_option(std::string_view name);

}  // namespace commands
