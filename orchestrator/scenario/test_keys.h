// SPDX-License-Identifier: Apache-2.0
// The key `tests` of a scenario, and the options of the command line that stand for it.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/scenario/form.h"
#include "proxy/wire/result.h"

namespace scenario {

inline constexpr Duration kLongestTestTimeout = std::chrono::hours(24);

void tests_field(Form& f, Scenario& scenario);

struct TestOptions {
  // Adds the value of one --test, with absolute paths. Fails if it names nothing that can run.
  squall::Result<void> add_command(const std::string& text);
  // The value of the key `tests`. Precondition: there are commands.
  YamlNode tree() const;

  std::vector<std::string> commands{};
  std::vector<std::string> aliases{};  // NAME=NODE
  std::optional<Duration> timeout{};
};

// The command, with an absolute path for each word that names a file in `folder`.
std::string test_with_paths_beside(const std::string& text, const std::filesystem::path& folder);

}  // namespace scenario
