// SPDX-License-Identifier: Apache-2.0
// The layouts in which logging libraries and runtimes print a plain line, and where each has its
// level.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "node/protocol/log_record.h"

namespace node {

struct LogLayout {
  std::string_view name;
  // How a line begins. Each character stands for itself, apart from these:
  //   %9  digits     %w  a word up to the next space     %~  any text, as short as possible
  //   %h  a head: the times, PIDs and names before the first word of prose, and then a level
  //   %L  the level as a word     %l  as a letter     %r  as a sign of Redis
  //   %p  as a priority of syslog
  std::string_view shape;
  std::string_view sample;
  LogLevel level;  // of the sample, and of each line if the shape has none
};

// The first one that matches counts.
std::span<const LogLayout> log_layouts();
std::optional<LogLevel> level_by_layout(const LogLayout& layout, std::string_view line);
std::optional<LogLevel> level_of_plain_line(std::string_view line);
std::optional<LogLevel> level_of_letter(char letter);

// Whether a line without a level is an exception, a stack frame or another detail of the one
// before.
bool continues_log_record(std::string_view line);

}  // namespace node
