// SPDX-License-Identifier: Apache-2.0
// squall-step: the program that a test finds as `squall`. It takes a step itself, because loading
// squall's libraries would cost ten times as much, and leaves all else to squall.
#include <algorithm>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <string_view>
#include <vector>

#include <unistd.h>

#include "orchestrator/commands/step.h"
#include "orchestrator/engine/exit_codes.h"

int main(int argc, char** argv) try {
  std::vector<std::string_view> words(argv + std::min(argc, 1), argv + argc);
  const bool json = std::erase(words, "--json") == 1;
  const bool is_step = words.size() == 2 && words[0] == "step";
  if (is_step && words[1] == "--end") return commands::step({.ends_test = true, .json = json});
  if (is_step && !words[1].starts_with('-'))
    return commands::step({.step = std::string(words[1]), .json = json});
  std::error_code none;
  const auto squall =
      std::filesystem::read_symlink("/proc/self/exe", none).replace_filename("squall");
  ::execv(squall.c_str(), argv);
  std::perror(squall.c_str());
  return engine::kHarnessError;
} catch (const std::exception& error) {
  std::fprintf(stderr, "squall: %s\n", error.what());
  return engine::kHarnessError;
}
