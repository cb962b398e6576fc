// SPDX-License-Identifier: Apache-2.0
#include "node/storage/file_bytes.h"

#include <gtest/gtest.h>

#include "raft/random.h"

namespace node {
namespace {

TEST(FileBytes, behave_like_one_string_across_their_pieces) {
  constexpr std::uint64_t kMegabyte = 1 << 20;
  raft::Random random(1);
  const auto near_a_border = [&] {
    return random.below(3) * kMegabyte + random.below(9) * kMegabyte / 8 + random.below(2);
  };
  FileBytes file;
  std::string model;
  for (int round = 0; round < 60; ++round) {
    const std::uint64_t at = near_a_border();
    if (random.below(3) == 0) {
      file.resize(at);
      model.resize(at);
    } else {
      const std::string bytes(1 + near_a_border() / 2, static_cast<char>('a' + round % 26));
      file.write(at, bytes);
      model.resize(std::max(model.size(), at + bytes.size()));
      model.replace(at, bytes.size(), bytes);
    }
    const std::uint64_t from = std::min(near_a_border(), model.size());
    const std::uint64_t length = near_a_border();
    ASSERT_TRUE(file.read_all() == model) << round;
    ASSERT_TRUE(file.read(from, length) == model.substr(from, length)) << round;
  }
}

}  // namespace
}  // namespace node
