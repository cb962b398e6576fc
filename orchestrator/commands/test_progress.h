// SPDX-License-Identifier: Apache-2.0
// Shortens ctest's output, two lines for each test, to progress, failures and a closing line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace commands {

class TestProgress {
 public:
  // On a terminal the progress is one line that is redrawn.
  explicit TestProgress(bool on_terminal) : on_terminal_(on_terminal) {}

  // The text to print for a line of ctest, which comes without its newline.
  std::string on_line(std::string_view line);
  // "N passed, N failed, N skipped", or nothing if no test ran.
  std::string closing() const;
  bool has_skips() const { return skipped_ > 0; }

 private:
  struct Ended;

  std::string on_ended(const Ended& test);
  std::string_view erase() const { return on_terminal_ ? "\r\033[K" : ""; }
  std::size_t done() const { return passed_ + failed_ + skipped_; }

  bool on_terminal_;
  std::size_t total_ = 0;
  std::size_t passed_ = 0;
  std::size_t failed_ = 0;
  std::size_t skipped_ = 0;
};

}  // namespace commands
