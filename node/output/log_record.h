// SPDX-License-Identifier: Apache-2.0
// Reads the level, the message and the fields from a line that a server or program printed. It goes
// by the conventions of logging libraries, and no verdict depends on it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace node {

enum class LogLevel : std::uint8_t { debug, info, warn, error };
inline constexpr std::array<std::string_view, 4> kLogLevels{"debug", "info", "warn", "error"};

// Accepts the usual spellings in any case: "WRN", "Warning", "fatal".
std::optional<LogLevel> log_level_from(std::string_view word);

struct LogRecord {
  std::optional<LogLevel> level{};
  // Only a line in JSON or logfmt has these two.
  std::optional<std::string> message{};
  std::string fields{};  // a JSON object with all of them, which a line of evidence can hold
};
// `line` has no colour codes.
LogRecord read_log_record(std::string_view line);
std::string without_colours(std::string_view text);
// The line without the time, level and PID before its first word, or without its other fields.
std::string message_in_line(std::string_view line);

// Reads the lines of one process in order, and gives a stack trace the level of the line before it.
class LogReader {
 public:
  LogRecord read(std::string_view line);

 private:
  std::optional<LogLevel> previous_;
  bool expects_more_ = false;
  bool follows_caret_ = false;
};

}  // namespace node
