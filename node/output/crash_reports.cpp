// SPDX-License-Identifier: Apache-2.0
#include "node/output/crash_reports.h"

#include <algorithm>
#include <regex>

namespace node {
namespace {

using ReportLines = std::span<const std::string_view>;

// The groups of the first match, one after the other. std::regex recurses for each character.
std::optional<std::string> captured(std::string_view line, const std::regex& pattern) {
  line = line.substr(0, 1000);
  std::cmatch match;
  if (!std::regex_search(line.begin(), line.end(), match, pattern)) return std::nullopt;
  std::string groups;
  for (std::size_t group = 1; group < match.size(); ++group)
    groups += match.str(group);
  return groups;
}

// Each pattern gives the text of its groups.
struct ReportShape {
  const char* heading = nullptr;
  // Each later line. A report that the process has outlived is no cause.
  const char* body = nullptr;
  const char* detail = nullptr;  // the first match completes the cause
  const char* place = nullptr;   // the first match
};

constexpr ReportShape kReportShapes[] = {
    // The JVM.
    {.heading =
         R"(^#  (SIG[A-Z]+) \(0x|^#  (Internal Error \(.*?\))|^# (There is insufficient memory.*))",
     .body = R"(^#|^\[)",
     .detail = R"(^# [CVJj] +(?:\[[^\]]*\] +)?(\S.*)|^#  (fatal error: .*|\w+\(.*failed.*))"},
    // V8, and an error of Node.js whose message has several lines.
    {.heading = "^(FATAL ERROR: .*)", .body = R"(^-----|^ ?\d+: )"},
    {.heading = R"(^(AssertionError \[ERR_ASSERTION\]: .*))",
     .body = R"(^[-+ }]|^Node\.js v| [!=]==? )"},
    // Python's faulthandler.
    {.heading = "^(Fatal Python error: .*)",
     .body = "^ |^Current thread|^Thread |^Python runtime|^Extension modules"},
    // Rust's anyhow and eyre.
    {.heading = "^(Error: .*)",
     .body = "^Caused by:$|^Stack backtrace:$|^Location:$|^ {3,4}(?!at )\\S|^ +\\d+: |^ {9}"},
    // Zig.
    {.heading =
         R"(^(?:thread \d+ )(panic: .*)|^(error: [A-Z]\w*)$|^(Segmentation fault) at address)",
     .body = R"(: 0x[0-9a-f]+ in |^ |[;{}]$|^Unwind )",
     .place = R"(^(?!.*/std/)(\S+\.zig:\d+):\d+: 0x)"},
};

std::string first_capture(ReportLines lines, const char* pattern) {
  if (pattern == nullptr) return {};
  const std::regex compiled(pattern);
  for (const std::string_view line : lines) {
    if (auto text = captured(line, compiled)) return *std::move(text);
  }
  return {};
}

std::optional<Crash> report_of_shape(ReportLines lines, const ReportShape& shape) {
  const std::regex heading(shape.heading);
  const std::regex body(shape.body);
  for (std::size_t at = lines.size(); at-- > 0;) {
    const ReportLines rest = lines.subspan(at + 1);
    if (const auto cause = captured(lines[at], heading); cause && !rest.empty()) {
      const std::string detail = first_capture(rest, shape.detail);
      return Crash{detail.empty() ? *cause : *cause + " in " + detail,
                   first_capture(rest, shape.place)};
    }
    if (!captured(lines[at], body)) break;
  }
  return std::nullopt;
}

// The first exception that is no group itself, and its innermost frame.
std::optional<Crash> exception_in_group(ReportLines lines) {
  if (!lines.back().ends_with("+------------------------------------")) return std::nullopt;
  const std::regex exception(R"(^ {4,}\| (?!Traceback|Exception Group|\w*ExceptionGroup)(\S.*))");
  const std::regex frame(R"re(^ {4,}\|   File "(?!.*/lib/python)(.*", line \d+))re");
  const auto start = std::find_if(lines.rbegin(), lines.rend(),
                                  [](std::string_view line) { return line.starts_with("  +-+-"); });
  std::string place;
  for (const std::string_view line : ReportLines(start.base(), lines.end())) {
    place = captured(line, frame).value_or(place);
    if (const auto cause = captured(line, exception))
      return Crash{*cause, std::regex_replace(place, std::regex("\", line "), ":")};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Crash> crash_report_in(ReportLines lines) {
  constexpr std::size_t kMaxReportLines = 500;
  if (lines.empty()) return std::nullopt;
  lines = lines.last(std::min(lines.size(), kMaxReportLines));
  for (const ReportShape& shape : kReportShapes) {
    if (auto report = report_of_shape(lines, shape)) return report;
  }
  return exception_in_group(lines);
}

bool is_failed_assertion(std::string_view line) {
  constexpr std::string_view kMacros[] = {"ssert", "ASSERT",   "VERIFY",
                                          "CHECK", "nvariant", "INVARIANT"};
  if (std::ranges::none_of(kMacros, [line](auto word) { return line.contains(word); }))
    return false;
  static const std::regex kAssertion(
      R"(^(?=\S)(?=.*\w\.(?:c|cc|cpp|cxx|h|hh|hpp)(?::|, line |\()\d).*\b(?:[Ff]ail|FAIL|violat))");
  return captured(line, kAssertion).has_value();
}

}  // namespace node
