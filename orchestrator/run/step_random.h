// SPDX-License-Identifier: Apache-2.0
// The random numbers of a run's steps. They are one sequence, at any place of which a step may
// begin. Such a step makes the same choices however many numbers the steps before it have drawn.
#pragma once

#include <cstdint>

#include "raft/random.h"

namespace run {

class StepRandom {
 public:
  explicit StepRandom(std::uint64_t seed) : seed_(seed), random_(seed), counted_(seed) {}

  raft::Random& source() { return random_; }
  const raft::Random& source() const { return random_; }

  void seek(std::uint64_t offset) {
    random_ = raft::Random(seed_);
    for (offset_ = 0; offset_ < offset; ++offset_)
      random_.next();
    counted_ = random_;
  }

  // The place of the next number.
  std::uint64_t offset() {
    // The generator repeats no number, so its next one identifies its state.
    const std::uint64_t next = raft::Random(random_).next();
    for (; raft::Random(counted_).next() != next; ++offset_)
      counted_.next();
    return offset_;
  }

 private:
  std::uint64_t seed_;
  raft::Random random_;
  raft::Random counted_;  // as random_ was at offset_
  std::uint64_t offset_ = 0;
};

}  // namespace run
