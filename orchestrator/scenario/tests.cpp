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
  const auto is_flag = [](const std::string& word) { return word.starts_with('-'); };
  const auto script = std::find_if_not(program + 1, words.end(), is_flag);
  const bool is_interpreted = !program->starts_with('/') && script != words.end() &&
                              script->starts_with('/') && script->find(' ') == std::string::npos;
  return std::filesystem::path(is_interpreted ? *script : *program).filename();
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
