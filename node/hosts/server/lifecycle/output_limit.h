// SPDX-License-Identifier: Apache-2.0
// Decides which part of a server's output the node's file of stderr keeps: its beginning and its
// end, with a line that marks the cut. A server that floods must not fill the disk.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace node {

class OutputLimit {
 public:
  static constexpr std::size_t kFirstBytes = 16 << 20;

  explicit OutputLimit(std::size_t first_bytes = kFirstBytes, std::size_t last_bytes = 64 << 10)
      : room_(first_bytes), last_bytes_(last_bytes) {}

  // Returns the text to write now.
  std::string admit(std::string_view bytes);
  // Returns the text to write when a process has ended. The file then ends with a whole line.
  std::string finish();

 private:
  std::size_t room_;
  std::size_t last_bytes_;
  std::size_t held_back_ = 0;  // bytes since the mark
  std::string last_;           // of those
  bool has_open_line_ = false;
};

}  // namespace node
