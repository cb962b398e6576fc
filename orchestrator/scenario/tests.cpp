// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/tests.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <string_view>

#include "node/protocol/server_spec.h"
#include "node/protocol/test_command.h"
#include "raft/assert.h"

namespace scenario {

std::string TestCommand::name() const {
  return std::filesystem::path(file()).filename();
}

std::string TestCommand::file() const {
  const auto program = std::ranges::find_if_not(words, node::is_assignment);
  RAFT_ASSERT(program != words.end());
  if (const auto place = script()) return words[*place];
  const auto is_flag = [](const std::string& word) { return word.starts_with('-'); };
  const auto operand = std::find_if_not(program + 1, words.end(), is_flag);
  const bool is_interpreted = !program->starts_with('/') && operand != words.end() &&
                              operand->starts_with('/') && !operand->contains(' ');
  return is_interpreted ? *operand : *program;
}

// After a flag, as in `sh -c` or `python3 -m`, the next word need not be a file.
std::optional<std::size_t> TestCommand::script() const {
  constexpr std::array<std::string_view, 9> kInterpreters{"sh",   "bash", "dash", "zsh", "python",
                                                          "perl", "ruby", "node", "php"};
  const auto program = std::ranges::find_if_not(words, node::is_assignment);
  if (words.end() - program < 2 || program[1].starts_with('-')) return std::nullopt;
  std::string name = std::filesystem::path(*program).filename();
  name.erase(name.find_last_not_of("0123456789.") + 1);
  if (!std::ranges::contains(kInterpreters, name)) return std::nullopt;
  return static_cast<std::size_t>(program + 1 - words.begin());
}

TestRole TestCommand::role() const {
  constexpr std::array<std::pair<std::string_view, TestRole>, 7> kPrefixes{{
      {"first_", TestRole::first},
      {"parallel_driver_", TestRole::parallel_driver},
      {"serial_driver_", TestRole::serial_driver},
      {"singleton_driver_", TestRole::singleton_driver},
      {"anytime_", TestRole::anytime},
      {"eventually_", TestRole::eventually},
      {"finally_", TestRole::finally},
  }};
  for (const auto& [prefix, role] : kPrefixes) {
    if (name().starts_with(prefix)) return role;
  }
  return TestRole::plain;
}

std::vector<std::vector<std::size_t>> templates_among(const std::vector<TestCommand>& commands) {
  const auto folder_of = [](const TestCommand& command) {
    if (!command.words.front().starts_with(node::kTemplateWord)) return std::string();
    return std::filesystem::path(command.file()).parent_path().string();
  };
  std::set<std::string> folders;
  for (const TestCommand& command : commands) {
    if (command.role() >= TestRole::parallel_driver && command.role() <= TestRole::singleton_driver)
      folders.insert(folder_of(command));
  }
  folders.erase("");
  if (folders.empty()) folders.emplace();
  std::vector<std::vector<std::size_t>> templates;
  for (const std::string& folder : folders) {
    templates.emplace_back();
    for (std::size_t place = 0; place < commands.size(); ++place) {
      const std::string own = folder_of(commands[place]);
      if (own == folder || !folders.contains(own)) templates.back().push_back(place);
    }
  }
  return templates;
}

}  // namespace scenario
