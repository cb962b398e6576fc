// SPDX-License-Identifier: Apache-2.0
// The part of a program's stderr and messages that the node's log repeats. For a program that
// reports nothing, they are the only account of its work.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/output/log_record.h"

namespace node {

class Transcript {
 public:
  static constexpr std::size_t kShownBytes = 500;  // of a line
  static constexpr std::size_t kMaxLineBytes = 64 << 10;

  // The lines of stderr that these bytes complete, without the blank ones.
  std::vector<std::string> lines_in(std::string_view bytes);
  // The text, cut to a length that people read.
  static std::string shortened(std::string_view text);
  // The same for a line of the log. Once the transcript is full, nullopt for all but warnings and
  // errors. Each of the two has a reserve of its own, so that a flood of warnings hides no error.
  std::optional<std::string> admit(std::string_view text);
  // The whole of a line that admit() cuts, and else nothing. Long lines have a budget of their own,
  // so that they do not end the transcript early.
  std::string admit_whole(std::string_view text);
  // The first `prefix` bytes of the line are squall's name for the process that printed it.
  LogRecord record_of(std::string_view line, std::size_t prefix);
  // A program that floods must not fill the disk twice, or starve the judge.
  bool is_full() const { return bytes_ >= kMaxBytes; }
  // Nor must it starve its host, which has to read each line to know its level.
  bool is_closed() const { return late_bytes_ >= kMaxLateBytes; }

 private:
  static constexpr std::size_t kMaxBytes = 32 << 20;
  static constexpr std::size_t kReserveBytes = 4 << 20;
  static constexpr std::size_t kMaxLateBytes = 1 << 30;

  std::optional<std::string> admit_late(std::string_view text);

  std::string unfinished_;
  std::string last_process_;
  LogReader reader_;
  LogReader late_reader_;  // it also sees the lines that are left out
  std::size_t bytes_ = 0;
  std::size_t bytes_of_long_lines_ = 0;
  std::size_t late_bytes_ = 0;  // of all lines since it is full
  std::size_t bytes_of_late_warnings_ = 0;
  std::size_t bytes_of_late_errors_ = 0;
};

}  // namespace node
