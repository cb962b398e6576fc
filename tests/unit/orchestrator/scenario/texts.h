// SPDX-License-Identifier: Apache-2.0
// Helpers for tests of the reader: scenario files from fragments, and their errors.
#pragma once

#include <filesystem>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "orchestrator/scenario/reader.h"

namespace scenario {

// The shipped scenarios, by path.
std::vector<std::filesystem::path> shipped_files();
std::string text_of(const std::filesystem::path& file);

// A scenario with these steps. The first step is on line 5.
std::string with_steps(std::string_view steps);
// A scenario with these top-level lines. The first is line 3.
std::string with_lines(std::string_view lines);

// The errors as "line:column: message"; empty for a valid scenario.
std::vector<std::string> errors_of(std::string_view text);
// The scenario. Fails the test if the text has errors.
Scenario good(std::string_view text);
// The step, given in the form "sleep: 1s". Fails the test if it has errors.
Step good_step(std::string_view step);
// The action of the step. Fails the test if it is not a T.
template <class T>
T action(std::string_view step) {
  const Step read = good_step(step);
  const T* found = std::get_if<T>(&read.action);
  EXPECT_NE(found, nullptr) << step;
  return found == nullptr ? T{} : *found;
}
// The errors of these steps. The text of the first starts at line 5, column 5.
std::vector<std::string> step_errors(std::initializer_list<std::string_view> steps);

void expect_reads_back(const Scenario& scenario);

}  // namespace scenario
