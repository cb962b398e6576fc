// SPDX-License-Identifier: Apache-2.0
// The keys of values that only grow. A read returns the whole value, so a key that is full retires,
// and a new one takes its place.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "raft/random.h"

namespace workloads {

class GrowingKeys {
 public:
  GrowingKeys(char prefix, std::size_t active, std::size_t capacity);

  std::string draw_to_write(raft::Random& random);
  // Mostly an active key. A retired one shows whether old writes survive.
  std::string draw_to_read(raft::Random& random) const;
  // Those that were drawn for a write, oldest first.
  std::vector<std::string> written() const;

 private:
  struct Active {
    std::size_t number = 0;
    std::size_t writes = 0;
  };
  std::string name_of(std::size_t number) const { return prefix_ + std::to_string(number); }

  char prefix_;
  std::size_t capacity_;
  std::size_t last_number_ = 0;
  std::vector<Active> active_;
  std::set<std::size_t> written_;
};

}  // namespace workloads
