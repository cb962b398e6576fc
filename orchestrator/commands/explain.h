// SPDX-License-Identifier: Apache-2.0
// `squall explain [WORD]`: the reference of scenarios, checks and kind files, one word at a time.
#pragma once

#include <iostream>
#include <string>
#include <vector>

namespace commands {

struct ExplainOptions {
  std::string word{};   // empty: list the words
  bool schema = false;  // print the JSON Schema instead
};

// All that it can explain.
std::vector<std::string> explained_words();

// Returns 0, or 4 for an unknown word.
int explain(const ExplainOptions& options, std::ostream& out = std::cout,
            std::ostream& errors = std::cerr);

}  // namespace commands
