// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include <gtest/gtest.h>

#include "node/hosts/server/lifecycle/server_machine.h"
#include "tests/unit/node/temporary_folder.h"

namespace node {
namespace {

TEST(FollowedFile, gives_each_complete_line_once_even_after_a_truncation) {
  using Lines = std::vector<std::string>;
  const TemporaryFolder folder;
  FollowedFile file(folder.path() + "/lines");
  const auto after = [&file](std::ios::openmode mode, const char* text) {
    std::ofstream(file.path(), mode) << text;
    return file.new_lines();
  };
  EXPECT_EQ(file.new_lines(), Lines{});
  EXPECT_EQ(after(std::ios::app, ""), Lines{});
  EXPECT_EQ(after(std::ios::app, "one\ntw"), Lines{"one"});
  EXPECT_EQ(after(std::ios::app, "o\n"), Lines{"two"});
  EXPECT_EQ(file.new_lines(), Lines{});
  EXPECT_EQ(after(std::ios::trunc, "as long\n"), Lines{"as long"});
  EXPECT_EQ(after(std::ios::trunc, "short\n"), Lines{"short"});
  file.remove();
  EXPECT_EQ(after(std::ios::app, "short\n"), Lines{"short"});
}

}  // namespace
}  // namespace node
