// SPDX-License-Identifier: Apache-2.0
// The user's own test commands, which run on a client host beside the servers. Their names follow
// the test templates of Antithesis. docs/reference/tests.md explains them.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace scenario {

// By the prefix of a command's name. `plain` has none.
enum class TestRole : std::uint8_t {
  plain,
  first,
  parallel_driver,
  serial_driver,
  singleton_driver,
  anytime,
  eventually,
  finally,
};

struct TestCommand {
  // Its program, or the script that an interpreter runs.
  std::string file() const;
  std::string name() const;  // of that file
  TestRole role() const;
  // The place of the script among the words, if the program is a well-known interpreter.
  std::optional<std::size_t> script() const;

  std::vector<std::string> words{};  // any NAME=VALUE, the program, and its arguments

  friend bool operator==(const TestCommand&, const TestCommand&) = default;
};

// The places of the commands of each template, of which there is at least one. A template is a
// folder with a driver that was named as a whole. All other commands belong to every template.
std::vector<std::vector<std::size_t>> templates_among(const std::vector<TestCommand>& commands);

struct TestsSpec {
  std::vector<TestCommand> commands{};
  std::map<std::string, std::string> aliases{};  // more names for nodes, such as etcd0 for n1
  // Of each command, while no step runs.
  std::chrono::microseconds timeout = std::chrono::minutes(2);

  friend bool operator==(const TestsSpec&, const TestsSpec&) = default;
};

}  // namespace scenario
