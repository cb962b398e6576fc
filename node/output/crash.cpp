// SPDX-License-Identifier: Apache-2.0
#include "node/output/crash.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include <fmt/format.h>

#include "node/output/crash_reports.h"
#include "node/output/line_facts.h"
#include "node/output/log_record.h"
#include "proxy/wire/strings.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

using Lines = std::vector<std::string_view>;

constexpr std::size_t kMaxCauseBytes = 1000;
constexpr std::size_t kMaxPanicLines = 10;      // lines of a panic
constexpr std::size_t kMaxMemoryMapLines = 60;  // lines after the summary of a sanitizer

Lines lines_with_text(std::string_view text) {
  Lines lines;
  for (const std::string_view line : squall::split_at_any(text, "\n")) {
    const std::size_t last = line.find_last_not_of(" \t\r");
    if (last != std::string_view::npos) lines.push_back(line.substr(0, last + 1));
  }
  return lines;
}

bool begins_with_any(std::string_view line, std::initializer_list<std::string_view> starts) {
  return std::ranges::any_of(starts, [&](std::string_view one) { return line.starts_with(one); });
}

bool has_any_word(std::string_view line, std::initializer_list<const char*> words) {
  const std::string lower = squall::lower_case(line);
  return std::ranges::any_of(words, [&lower](const char* word) { return lower.contains(word); });
}

// A server may log its shutdown, or dump its state, after the error that ends it. Those last lines
// are the same for all its crashes, so they are dropped. Without an error, an info line is still no
// cause.
void drop_epilogue(Lines& lines) {
  constexpr std::size_t kMaxShutdownLines = 200;
  constexpr std::size_t kMaxFarewellLines = 3;
  LogReader reader;
  std::optional<LogLevel> level;
  std::size_t after_error = 0;
  std::size_t after_complaint = 0;  // a warning, or a failure without a level
  for (std::size_t at = 0; at < lines.size(); ++at) {
    level = reader.read(lines[at]).level;
    if (level == LogLevel::error) after_error = at + 1;
    if (level
            ? level == LogLevel::warn
            : has_any_word(lines[at], {"err", "fail", "cannot", "unable", "invalid", "exception"}))
      after_complaint = at + 1;
  }
  const bool is_routine =
      read_log_record(lines.back()).level.value_or(LogLevel::warn) < LogLevel::warn;
  const bool ends_dump = begins_with_any(lines.back(), {"--- ", "=== "});
  const bool is_farewell = after_complaint < lines.size() &&
                           has_any_word(lines.back(), {"bye", "exiting", "shut", "stopped"});
  std::size_t reach = is_farewell ? kMaxFarewellLines : 0;
  if (is_routine) reach = kMaxShutdownLines;
  if (ends_dump) reach = lines.size();
  const auto is_near = [&](std::size_t end) { return end > 0 && lines.size() - end <= reach; };
  if (is_near(after_error)) {
    lines.resize(after_error);
  } else if (is_routine || ends_dump) {
    lines.resize(is_near(after_complaint) ? after_complaint : 0);
  }
}

// A Java server catches the exception, prints it, and then logs that it exits. The cause must not
// depend on the log level, so verbose lines in between are skipped.
void drop_exit_notice(Lines& lines) {
  if (lines.back().starts_with('\t') || !lines.back().contains("Exiting ")) return;
  const auto is_verbose = [](std::string_view line) {
    return line.contains("INFO ") || line.contains("DEBUG ") || line.contains("TRACE ");
  };
  const auto last = std::find_if_not(lines.rbegin() + 1, lines.rend(), is_verbose);
  if (last != lines.rend() && begins_with_any(*last, {"\tat ", "\t... "}))
    lines.erase(last.base(), lines.end());
}

// "rax    0x0"
bool is_register(std::string_view line) {
  const std::size_t value = line.find(" 0x");
  return value <= 7 && line.find_first_not_of("0123456789abcdef", value + 3) == std::string::npos;
}

// Go prints a function, and its file indented on the next line.
bool is_go_frame(const Lines& lines, std::size_t at) {
  if (at + 1 == lines.size() || !lines[at].ends_with(')') || lines[at].contains(": ")) return false;
  const std::string_view next = lines[at + 1];
  return next.starts_with('\t') && (next.contains(".go:") || next.contains(".s:"));
}

bool is_part_of_stack(const Lines& lines, std::size_t at) {
  const std::string_view line = lines[at];
  return begins_with_any(line, {" ", "\t", "goroutine ", "created by ", "[signal ",
                                "runtime stack:", "exit status ", "...",
                                "Caused by: ", "stack backtrace:", "note: ", "Node.js v"}) ||
         line == "}" || is_register(line) || is_go_frame(lines, at);
}

// The last of the `most` lines before `end` that begins with one of these words; else `end`.
std::size_t line_before(const Lines& lines, std::size_t end, std::size_t most,
                        std::initializer_list<std::string_view> starts) {
  for (std::size_t at = end; at > end - std::min(end, most); --at) {
    if (begins_with_any(lines[at - 1], starts)) return at - 1;
  }
  return end;
}

std::string cause_above_stack(const Lines& lines) {
  std::size_t end = lines.size();  // of the lines above the stack
  std::string_view detail;         // the innermost exception of Java, or the text of one of C++
  bool is_go = false;
  for (; end > 0 && is_part_of_stack(lines, end - 1); --end) {
    const std::string_view line = lines[end - 1];
    // A dump indents its lines too, and so do loggers that pad the level.
    if (line.starts_with(' ') && read_log_record(line).level == LogLevel::error) break;
    if (detail.empty() && begins_with_any(line, {"Caused by: ", "  what():"})) detail = line;
    is_go = is_go || line.starts_with("goroutine ");
  }
  if (end == 0) return lines.empty() ? "" : std::string(lines.back());
  const std::size_t panic =
      line_before(lines, end, kMaxPanicLines, {"panic: ", "fatal error: ", "SIG"});
  if (is_go && panic < end) return std::string(lines[panic]);
  std::string cause(lines[end - 1]);
  // Rust prints the place on one line and the message on the next.
  if (end > 1 && lines[end - 2].starts_with("thread '") && lines[end - 2].contains("panicked at"))
    cause.insert(0, std::string(lines[end - 2]) + ' ');
  if (!detail.empty()) (cause += "; ") += detail.substr(detail.find_first_not_of(' '));
  return cause;
}

std::string_view sanitizer_summary(const Lines& lines) {
  const std::size_t at = line_before(lines, lines.size(), kMaxMemoryMapLines, {"SUMMARY: "});
  return at < lines.size() && lines[at].contains("Sanitizer") ? lines[at] : std::string_view{};
}

// A server may write a long report after its failed assertion, as Redis does. Go prints its stacks
// after an assertion of C code.
std::string_view last_assertion(const Lines& lines) {
  const auto found = std::find_if(lines.rbegin(), lines.rend(), [](std::string_view line) {
    return (line.contains(": Assertion ") && line.ends_with(" failed.")) ||
           (line.contains("==> ") && line.ends_with(" is not true")) ||
           line.contains("Guru Meditation: ") || line.starts_with("TRAP: ") ||
           line.contains(" PANIC:  ") || line.contains("] Check failed: ") ||
           line.contains(": FAILED ceph_assert(") || line.contains("Assertion failure in ") ||
           line.contains("ASSERTION FAILED: ");
  });
  return found == lines.rend() ? std::string_view{} : *found;
}

// Such a line is the cause only if no log line follows it: some assertions merely warn.
std::string_view assertion_before_dump(const Lines& lines) {
  const auto found = std::find_if(lines.rbegin(), lines.rend(), [](std::string_view line) {
    return is_failed_assertion(line) || read_log_record(line).level;
  });
  return found != lines.rend() && is_failed_assertion(*found) ? *found : std::string_view{};
}

constexpr std::string_view kGoRace = "WARNING: DATA RACE";

// A program may panic through its logger, whose frames all its panics would share.
bool only_passes_panic_on(std::string_view function) {
  return begins_with_any(function, {"panic(", "runtime.", "log.", "go.uber.org/zap"}) ||
         function.contains(").Panic") || function.contains(").Fatal");
}

// Programs in a GOPATH are below go/src too, so the first folder of the package decides.
bool is_in_go_library(std::string_view path) {
  constexpr std::string_view kRoot = "/go/src/";
  constexpr std::string_view kFolders =
      " archive bufio bytes cmp compress container context crypto database debug encoding errors "
      "expvar flag fmt go hash html image index internal io iter log maps math mime net os path "
      "reflect regexp runtime slices sort strconv strings sync syscall testing text time unicode "
      "unique vendor weak ";
  if (!path.contains(kRoot)) return false;
  path.remove_prefix(path.find(kRoot) + kRoot.size());
  return kFolders.contains(fmt::format(" {} ", path.substr(0, path.find('/'))));
}

// A build with -trimpath has no absolute paths.
enum class GoPaths : std::uint8_t { absolute, any };

// The first place after the line `heading` that is not in Go's library, up to the next heading.
std::string own_go_place(const Lines& lines, std::size_t heading,
                         GoPaths paths = GoPaths::absolute) {
  for (std::size_t at = heading + 1; at < lines.size(); ++at) {
    std::string_view line = lines[at];
    if (begins_with_any(line, {"goroutine ", "Previous ", "Goroutine "})) break;
    line.remove_prefix(line.find_first_not_of(" \t"));
    const bool is_library =
        is_in_go_library(line) || line.contains("/lib/go-") || only_passes_panic_on(lines[at - 1]);
    if ((paths == GoPaths::any || line.starts_with('/')) && line.contains(".go:") && !is_library)
      return std::string(line.substr(0, line.find(' ', line.rfind(".go:"))));
  }
  return {};
}

// The index of the first line of the stack that ends before `end`.
std::size_t start_of_stack(const Lines& lines, std::size_t end) {
  while (end > 0 && is_part_of_stack(lines, end - 1))
    --end;
  return end;
}

std::string trimmed_go_place(const Lines& lines) {
  for (std::size_t at = start_of_stack(lines, lines.size()); at < lines.size(); ++at) {
    if (lines[at].starts_with("goroutine ") && lines[at].contains("[runn")) {
      const bool has_panic =
          line_before(lines, at, kMaxPanicLines, {"panic: ", "fatal error: "}) < at;
      return has_panic ? own_go_place(lines, at, GoPaths::any) : "";
    }
  }
  return {};
}

// Python prints the innermost frame last, and the exception below it:   File "a.py", line 3, in f
std::string python_place(const Lines& lines) {
  constexpr std::string_view kFile = "  File \"";
  constexpr std::string_view kLine = "\", line ";
  const std::size_t start = start_of_stack(lines, lines.size() - 1);
  for (std::size_t at = lines.size() - 1; at-- > start;) {
    const std::string_view line = lines[at];
    const std::size_t quote = line.rfind(kLine);
    if (!line.starts_with(kFile) || quote == std::string_view::npos || quote < kFile.size() ||
        line.contains("/lib/python") || line.contains("<frozen "))
      continue;
    const std::string_view number = line.substr(quote + kLine.size());
    return fmt::format("{}:{}", line.substr(kFile.size(), quote - kFile.size()),
                       number.substr(0, number.find(',')));
  }
  return {};
}

// Java and Node.js print "at a.B.f(B.java:3)". Java's innermost exception comes last.
std::string java_or_node_place(const Lines& lines) {
  std::string place;
  for (std::size_t at = start_of_stack(lines, lines.size()); at < lines.size(); ++at) {
    std::string_view line = lines[at];
    if (line.starts_with("Caused by: ")) place.clear();
    line.remove_prefix(line.find_first_not_of(" \t"));
    if (!place.empty() || !line.starts_with("at ") || line.contains("node:") ||
        begins_with_any(line, {"at java.", "at jdk.", "at sun."}))
      continue;
    if (line.ends_with(" {")) line.remove_suffix(2);  // Node.js goes on with the error's fields
    line.remove_prefix(line.find_last_of("( ") + 1);
    if (line.contains(":") && !line.contains(".rs:")) place = line.substr(0, line.find(')'));
  }
  return place;
}

std::string without_facts(std::string_view text) {
  std::string plain;
  for (auto at = text.find(kFactsSuffix); at != text.npos; at = text.find(kFactsSuffix)) {
    plain += text.substr(0, at);
    text.remove_prefix(std::min(text.find('\n', at), text.size()));
  }
  return plain.append(text);
}

}  // namespace

std::string place_of_go_crash(std::string_view tail) {
  const Lines lines = lines_with_text(tail);
  const std::size_t all = lines.size();
  if (const std::size_t race = line_before(lines, all, all, {kGoRace}); race < all) {
    const std::string other = own_go_place(lines, line_before(lines, all, all, {"Previous "}));
    const std::string one = own_go_place(lines, race);
    return one.empty() || other.empty() ? one + other : fmt::format("{} and {}", one, other);
  }
  const std::size_t crash = line_before(lines, all, all, {"panic: ", "fatal error: ", "SIG"});
  for (std::size_t at = crash; at < all; ++at) {
    if (!lines[at].starts_with("goroutine ") || !lines[at].contains("[runn")) continue;
    if (std::string place = own_go_place(lines, at); !place.empty()) return place;
  }
  return {};
}

Crash read_crash(std::string_view tail) {
  const std::string plain = without_facts(without_colours(tail));
  const Lines all = lines_with_text(plain);
  if (all.empty()) return {};
  Lines to_crash = all;
  drop_exit_notice(to_crash);
  drop_epilogue(to_crash);
  const std::string summary(sanitizer_summary(all));
  Crash crash = crash_report_in(all).value_or(Crash{});
  if (crash.cause.empty())
    crash = {summary.empty() ? cause_above_stack(to_crash) : summary, place_of_go_crash(tail)};

  const bool is_panic =
      !summary.empty() || begins_with_any(crash.cause, {"panic: ", "fatal error: "});
  for (const std::string_view assertion : {assertion_before_dump(all), last_assertion(all)}) {
    if (!is_panic && !assertion.empty()) crash.cause = assertion;
  }
  if (all.back().starts_with("======") && tail.contains(kGoRace)) crash.cause = "data race";
  for (const auto find : {trimmed_go_place, python_place, java_or_node_place}) {
    if (crash.place.empty() && !to_crash.empty()) crash.place = find(to_crash);
  }
  return {std::string(squall::first_bytes(crash.cause, kMaxCauseBytes)),
          std::string(squall::first_bytes(crash.place, kMaxCauseBytes))};
}

}  // namespace node
