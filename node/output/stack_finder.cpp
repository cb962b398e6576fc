// SPDX-License-Identifier: Apache-2.0
#include "node/output/stack_finder.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

namespace node {
namespace {

constexpr std::string_view kThreadHeading = "Exception in thread ";
constexpr std::string_view kPythonHeading = "Traceback (most recent call last):";
constexpr std::string_view kRustHeading = "thread '";

// Any fault causes exceptions about sockets and timeouts.
bool names_bug(std::string_view line) {
  return std::ranges::any_of(
      std::array{"NullPointer", "OutOfBounds", "IllegalState", "ConcurrentModification",
                 "ClassCast", "AssertionError", "TypeError", "ReferenceError", "RangeError"},
      [line](const char* name) { return line.contains(name); });
}

}  // namespace

void StackFinder::add(std::string_view line, const LineFacts& facts,
                      const PrintedStack::Origin& origin) {
  constexpr std::size_t kMaxFound = 200;
  if (open_ && (facts.is_of_driver() || continues(line))) return;
  close();
  if (found_.size() >= kMaxFound) return;
  // Go's servers recover from the panic of a handler, and log it.
  for (const std::string_view start :
       {"panic serving ", "panic: ", "panic recovered", "recovered from panic"}) {
    const std::size_t at = line.find(start);
    if (at == line.npos || facts.is_of_driver()) continue;
    return found_.push_back({.origin = origin, .crash = read_crash(line.substr(at))});
  }
  // Java and Node.js log an exception that they have caught, and then its frames.
  const std::string above = std::exchange(previous_, line);
  if ((line.starts_with("\tat ") || line.starts_with("    at ")) && names_bug(above)) {
    open_ = OpenStack{.origin = origin, .lines = fmt::format("{}\n{}\n", above, line)};
    return;
  }
  for (const std::string_view start : {kThreadHeading, kPythonHeading, kRustHeading}) {
    const std::size_t at = line.find(start);
    const bool begins_line = at == 0 || (at != line.npos && line.find(": ") + 2 == at);
    const bool is_rust = start == kRustHeading;
    if (!begins_line || (is_rust && !line.contains("panicked at"))) continue;
    open_ =
        OpenStack{.origin = origin,
                  .ends_thread = start != kPythonHeading,
                  .prefix = std::string(line.substr(0, at)),
                  .lines = std::string(line.substr(at)) + '\n',
                  .ends_with_cause = start == kPythonHeading || (is_rust && line.ends_with(':'))};
    return;
  }
}

std::vector<PrintedStack> StackFinder::finish() {
  close();
  return std::move(found_);
}

bool StackFinder::continues(std::string_view line) {
  constexpr std::size_t kMaxBytes = 1 << 16;
  OpenStack& open = open_.value();
  if (!line.starts_with(open.prefix)) return true;
  line.remove_prefix(open.prefix.size());
  const bool is_frame =
      line.starts_with(' ') || line.starts_with('\t') || line.starts_with("Caused by: ");
  const bool is_last = !is_frame && line != kPythonHeading;
  if (open.lines.size() > kMaxBytes || (is_last && !open.ends_with_cause)) return false;
  open.lines.append(line) += '\n';
  if (line == kPythonHeading) open.ends_with_cause = true;
  if (is_last) close();
  return true;
}

void StackFinder::close() {
  if (open_) found_.push_back({open_->origin, open_->ends_thread, read_crash(open_->lines)});
  open_.reset();
}

}  // namespace node
