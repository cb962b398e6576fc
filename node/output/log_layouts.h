// SPDX-License-Identifier: Apache-2.0
// The layouts in which logging libraries and runtimes print a plain line, and where each has its
// level.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "node/output/log_record.h"

namespace node {

struct LogLayout {
  std::string_view name;
  std::string_view pattern;  // a POSIX extended regular expression for the start of a line
  std::string_view sample;
  LogLevel level;  // of the sample, and of each line unless there is a `read_level`
  // Gets the pattern's last group, or the line if there is no group.
  std::optional<LogLevel> (*read_level)(std::string_view) = nullptr;
};

// The first one that matches counts.
std::span<const LogLayout> log_layouts();
std::optional<LogLevel> level_by_layout(const LogLayout& layout, std::string_view line);
std::optional<LogLevel> level_of_plain_line(std::string_view line);
std::optional<LogLevel> level_by_letter(std::string_view mark);

// Whether a line without a level is an exception, a stack frame or another detail of the one
// before.
bool continues_log_record(std::string_view line);

}  // namespace node
