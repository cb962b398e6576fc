// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/test_runners.h"

#include <algorithm>
#include <array>

#include "node/protocol/test_command.h"

namespace scenario {

bool needs_project(const std::vector<std::string>& command, const std::filesystem::path& folder) {
  const std::string runner = node::test_runner_of(command);
  if (runner.empty()) return false;
  const auto has = [&command](const auto& holds) {
    return std::any_of(command.begin() + 1, command.end(), holds);
  };
  const auto exists = [&folder](const std::string& path) {
    std::error_code unreadable;
    return !path.empty() && std::filesystem::exists(folder / path, unreadable);
  };
  // Go takes a package only from the module that it runs in.
  if (runner == "go")
    return !has(
        [](const std::string& word) { return word.ends_with(".go") || word.starts_with("-C"); });
  if (runner == "mvn")  // its -fae, -ff and -C name no file
    return !has([](const std::string& word) {
      return word == "-f" || word.starts_with("--file") || word.ends_with("pom.xml");
    });
  // Jest takes a path as a pattern, and looks for its tests below its configuration.
  if (runner == "jest") {
    return !has([](const std::string& word) {
      return word == "-c" || word.starts_with("--config") || word.starts_with("--root") ||
             word.starts_with("--projects");
    });
  }
  if (runner == "npm" || runner == "cargo" || runner == "make") {
    return !has([](const std::string& word) {
      return std::ranges::any_of(
          std::array{"-C", "-f", "--file", "--directory", "--prefix", "--manifest-path"},
          [&word](const char* flag) { return word.starts_with(flag); });
    });
  }
  const auto is_lost_elsewhere = [&](const std::string& word) {
    const std::size_t name = word.find("::");
    return name == word.npos ? word.find_first_of("./") == word.npos && exists(word)
                             : !word.starts_with('/') && exists(word.substr(0, name));
  };
  const auto is_found_anywhere = [&](const std::string& word) {
    constexpr std::array kFlagsWithPaths{"-c",          "--ignore",  "--deselect", "--junitxml",
                                         "--junit-xml", "--rootdir", "--cov"};
    if (std::ranges::contains(kFlagsWithPaths, *std::prev(&word))) return false;
    return word.starts_with('/') || word.starts_with('~') || word.contains("{here}") ||
           word == "--pyargs" || exists(word);
  };
  return has(is_lost_elsewhere) || !has(is_found_anywhere);
}

}  // namespace scenario
