// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/tests.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "node/protocol/server_spec.h"
#include "raft/assert.h"

namespace scenario {

std::string TestCommand::name() const {
  const auto program = std::ranges::find_if_not(words, node::is_assignment);
  RAFT_ASSERT(program != words.end());
  if (const auto place = script()) return std::filesystem::path(words[*place]).filename();
  const auto is_flag = [](const std::string& word) { return word.starts_with('-'); };
  const auto file = std::find_if_not(program + 1, words.end(), is_flag);
  const bool is_interpreted = !program->starts_with('/') && file != words.end() &&
                              file->starts_with('/') && file->find(' ') == std::string::npos;
  return std::filesystem::path(is_interpreted ? *file : *program).filename();
}

// After a flag, as in `sh -c` or `python3 -m`, the next word need not be a file.
std::optional<std::size_t> TestCommand::script() const {
  constexpr std::array<std::string_view, 9> kInterpreters{"sh",   "bash", "dash", "zsh", "python",
                                                          "perl", "ruby", "node", "php"};
  const auto program = std::ranges::find_if_not(words, node::is_assignment);
  if (words.end() - program < 2 || program[1].starts_with('-')) return std::nullopt;
  std::string name = std::filesystem::path(*program).filename();
  name.erase(name.find_last_not_of("0123456789.") + 1);
  if (std::ranges::count(kInterpreters, name) == 0) return std::nullopt;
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

}  // namespace scenario
