// SPDX-License-Identifier: Apache-2.0
// Finds the JUnit reports that test commands write, under whatever name.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <utility>

#include "node/hosts/server/user_tests/junit_report.h"

namespace node {

class JunitFiles {
 public:
  // The tests in the reports below `folder` that are new or have changed since the last call.
  // If another command `may_still_write` there, an incomplete report is left for the next call.
  JunitReport read_new(const std::filesystem::path& folder, bool may_still_write = false);

 private:
  std::map<std::filesystem::path, std::pair<std::filesystem::file_time_type, std::uintmax_t>> seen_;
};

}  // namespace node
