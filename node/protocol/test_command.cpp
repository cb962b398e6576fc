// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/test_command.h"

#include <algorithm>
#include <array>

namespace node {

std::string test_runner_of(const std::vector<std::string>& command) {
  constexpr std::array kRunners{"pytest", "unittest", "go",    "cargo", "npm", "make",
                                "prove",  "bats",     "ctest", "jest",  "mvn"};
  std::string name = command.at(0).substr(command[0].rfind('/') + 1);
  name.erase(name.find_last_not_of("0123456789.-") + 1);
  const auto is_plain_flag = [](const std::string& word) {
    return word.starts_with('-') && word != "-m";
  };
  const auto next = std::find_if_not(command.begin() + 1, command.end(), is_plain_flag);
  if (name == "python" && command.end() - next > 1 && *next == "-m") name = next[1];
  if (name == "npx" && next != command.end() && *next == "jest") name = *next;
  if (name == "go" && (command.size() < 2 || command[1] != "test")) return {};
  if (name == "node" && std::ranges::contains(command, "--test")) return name;
  return std::ranges::contains(kRunners, name) ? name : "";
}

}  // namespace node
