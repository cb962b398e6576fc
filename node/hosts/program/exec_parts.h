// SPDX-License-Identifier: Apache-2.0
// The pipes and argument lists that fork and exec need.
#pragma once

#include <array>
#include <string>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <unistd.h>

#include "proxy/edge/descriptor.h"

namespace node {

inline constexpr int kNotExecuted = 127;  // as in a shell

struct Pipe {
  Pipe() {
    std::array<int, 2> ends{-1, -1};
    reader = proxy::Descriptor(::pipe2(ends.data(), O_CLOEXEC) == 0 ? ends[0] : -1, "pipe");
    writer = proxy::Descriptor(ends[1], "pipe");
  }
  proxy::Descriptor reader;
  proxy::Descriptor writer;
};

// A list of words for exec.
class ExecWords {
 public:
  explicit ExecWords(std::vector<std::string> words) : words_(std::move(words)) {
    for (std::string& word : words_)
      pointers_.push_back(word.data());
    pointers_.push_back(nullptr);
  }
  ExecWords(const ExecWords&) = delete;
  char* const* get() const { return pointers_.data(); }

 private:
  std::vector<std::string> words_;
  std::vector<char*> pointers_;
};

}  // namespace node
