// SPDX-License-Identifier: Apache-2.0
// Shows chosen lines of a text with their neighbours, and leaves out the rest.
#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <utility>

namespace report {

class Window {
 public:
  // Shows so many lines before and after each chosen one, and `gap` where others are left out.
  Window(std::size_t neighbours, std::string gap) : neighbours_(neighbours), gap_(std::move(gap)) {}

  // Returns the text to print now. Lines that are not printed yet are kept in case the next chosen
  // one follows soon.
  std::string add(std::string line, bool chosen);
  // A chosen line has been printed with all its neighbours.
  bool is_complete() const { return printed_ && after_ == 0; }

 private:
  std::size_t neighbours_;
  std::string gap_;
  std::deque<std::string> before_;
  std::size_t after_ = 0;  // lines that are still to be printed
  bool left_out_ = false;  // lines since the last printed one
  bool printed_ = false;
};

}  // namespace report
