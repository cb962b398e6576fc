// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/output_tail.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/output/crash.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

// The orchestrator shows 1000 bytes of an error.
constexpr std::size_t kLastLines = 4;
constexpr std::size_t kBytesOfLastLine = 300;
constexpr std::size_t kBytesOfLastLines = 500;
constexpr std::size_t kBytesOfFirstLine = 150;
constexpr std::size_t kBytesOfCause = 400;
constexpr std::size_t kBytesToFindCause = 40;

// "a | b | c"
std::string last_lines_of(std::string_view rest) {
  std::vector<std::string> lines;  // the last one first
  for (std::size_t bytes = 0; lines.size() < kLastLines;) {
    rest = rest.substr(0, rest.find_last_not_of(" \t\r\n") + 1);
    if (rest.empty()) break;
    const std::string_view line = rest.substr(rest.find_last_of("\r\n") + 1);
    rest.remove_suffix(line.size());
    std::string shown(squall::first_bytes(line, kBytesOfLastLine));
    bytes += shown.size();
    if (bytes > kBytesOfLastLines) break;
    if (shown.size() < line.size()) shown += "...";
    lines.push_back(std::move(shown));
  }
  return fmt::format("{}", fmt::join(lines.rbegin(), lines.rend(), " | "));
}

}  // namespace

OutputTail::OutputTail(const std::vector<std::string>& watched, const Fill& fill) {
  for (const std::string& text : watched) {
    if (text.empty()) continue;
    filled_[text] = fill ? fill(text) : text;
    shown_[text] = shown_[filled_[text]] = false;
  }
}

void OutputTail::add(std::string_view bytes) {
  const std::size_t old_size = tail_.size();
  tail_ += bytes;
  if (head_.size() <= kBytesOfFirstLine) head_ += bytes.substr(0, kBytesOfFirstLine + 1);
  for (auto& [text, shown] : shown_) {
    shown =
        shown || tail_.find(text, old_size - std::min(old_size, text.size())) != std::string::npos;
  }
  if (tail_.size() > 2 * kCrashTailBytes) tail_.erase(0, tail_.size() - kCrashTailBytes);
}

bool OutputTail::has_shown(const std::string& text) const {
  return filled_.contains(text) && (shown_.at(text) || shown_.at(filled_.at(text)));
}

OutputTail::Cause OutputTail::cause_in_context() const {
  auto [whole, place] = read_crash(tail_);
  if (whole.empty()) return {};
  // A cause can be made of two lines, which "; " joins.
  const std::size_t at =
      tail_.rfind(whole.substr(0, std::min(whole.find("; "), kBytesToFindCause)));
  const std::string_view above = std::string_view(tail_).substr(0, at);
  const std::string before = last_lines_of(above.substr(0, above.find_last_of("\r\n") + 1));
  if (!before.empty()) whole.resize(squall::first_bytes(whole, kBytesOfCause).size());
  if (!place.empty()) whole += ", at " + place;
  return {whole, before.empty() ? "" : "; before that: " + before};
}

bool OutputTail::has_go_crash() const {
  return !place_of_go_crash(tail_).empty();
}

std::string OutputTail::last_lines() const {
  const std::string text = last_lines_of(tail_);
  if (text.empty()) return "; it printed nothing";
  // A stack can push the reason out of sight.
  const std::string reason(squall::first_bytes(read_crash(tail_).cause, kBytesOfLastLine / 2));
  const bool is_hidden = !text.contains(reason);
  return fmt::format("; its last lines: {}{}", is_hidden ? reason + " | ... | " : "", text);
}

std::string OutputTail::first_and_last_lines() const {
  const std::string_view line = std::string_view(head_).substr(0, head_.find_first_of("\r\n"));
  const std::string first(squall::first_bytes(line, kBytesOfFirstLine));
  std::string last = last_lines();
  if (last.contains(first)) return last;
  return fmt::format("; its first line: {}{}", first, last);
}

}  // namespace node
