// SPDX-License-Identifier: Apache-2.0
// What the scenario and the client host both know about the command of a user's test.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace node {

// A command with this word among its variables runs in a copy of the folder that follows.
inline constexpr std::string_view kProjectWord = "SQUALL_PROJECT=";
// The commands that came from a folder have this word, followed by its name.
inline constexpr std::string_view kTemplateWord = "SQUALL_TEMPLATE=";

// "pytest" for `python3 -m pytest`, "go" for `go test`; empty if the program is no well-known
// runner. `command` begins with its program.
std::string test_runner_of(const std::vector<std::string>& command);

}  // namespace node
