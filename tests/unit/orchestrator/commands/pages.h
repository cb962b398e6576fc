// SPDX-License-Identifier: Apache-2.0
// For the tests that hold the pages of the reference against the code.
#pragma once

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include <gtest/gtest.h>

#include "orchestrator/commands/explain.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {

inline void expect_up_to_date(const std::string& file, const std::string& generated) {
  const std::string path = SQUALL_SOURCE_DIR "/" + file;
  if (std::getenv("SQUALL_REWRITE") != nullptr) std::ofstream(path) << generated;
  EXPECT_TRUE(text_of(path) == generated)
      << file << " is stale: run this test with SQUALL_REWRITE=1, and read the diff";
}

inline std::string explained(const std::string& word, int exit_code = 0) {
  std::ostringstream out;
  EXPECT_EQ(commands::explain({word}, out, out), exit_code) << word;
  return out.str();
}

}  // namespace scenario
