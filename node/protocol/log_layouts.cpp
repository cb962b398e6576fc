// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/log_layouts.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>

#include "node/protocol/crash_reports.h"

namespace node {
namespace {

// A level is near the start of its line, and a line may have a megabyte.
constexpr std::size_t kMaxLogHeadBytes = 300;

constexpr auto kLogLayouts = std::to_array<LogLayout>({
    {"glog, klog", "%l%9 %9:%9:%9", "E20300102 03:04:05.000006  4711 log.cpp:12] Fail to open",
     LogLevel::error},
    {"Redis", "%9:%w %9 %w %9 %9:%9:%9.%9 %r ", "7:X 01 Jan 2030 03:04:05.006 # +sdown master",
     LogLevel::warn},
    {"capnslog", "%9-%w %w %l | ", "2030-01-02 03:04:05.000006 C | etcdmain: listen tcp",
     LogLevel::error},
    {"logrus", "%L[%9", "ERRO[0012] cannot open the log", LogLevel::error},
    {"PostgreSQL", "%9-%~ [%9] %~LOG:  ", "2030-01-02 03:04:05.006 UTC [71] LOG:  redo starts",
     LogLevel::info},
    {"PostgreSQL", "%9-%~ %L:  ", "2030-01-02 03:04:05.006 UTC [71] ann@shop FATAL:  no role",
     LogLevel::error},
    {"MySQL", "%9-%~ %9 [Note] ", "2030-01-02  3:04:05 0 [Note] WSREP: Shifting", LogLevel::info},
    {"Tarantool", "%9-%w %w [%9] %~ %l> ",
     "2030-01-02 03:04:05.006 [71] main/103/init F> can't initialize", LogLevel::error},
    {"Ceph", "%9-%9-%9T%w %w -1 ", "2030-01-02T03:04:05.006+0000 7f4eb0839640 -1 mon.n1 failed",
     LogLevel::error},
    {"Ruby", "%l, [%9-", "W, [2030-01-02T03:04:05.000006 #71]  WARN -- : slow", LogLevel::warn},
    {"systemd", "<%p>", "<3>cannot open the log", LogLevel::error},
    {"Erlang", "=%L REPORT=", "=ERROR REPORT==== 2-Jan-2030::03:04:05.000006 ===", LogLevel::error},
    {"hclog, zap, slog, log4j, tracing, spdlog, syslog and others", "%h",
     "03:04:05.006 [raft apply thread] ERROR a.b.Node - failed", LogLevel::error},
    {"Java", "Exception in thread ", "Exception in thread \"main\" java.io.IOException: full",
     LogLevel::error},
    {"Python", "Traceback (most recent", "Traceback (most recent call last):", LogLevel::error},
    {"Rust", "thread '%~ panicked at ",
     "thread 'main' panicked at src/main.rs:2:5:", LogLevel::error},
    {"libstdc++", "terminate called ", "terminate called without an active exception",
     LogLevel::error},
    {"glibc", "%~: Assertion `", "db: log.c:12: append: Assertion `n > 0' failed.",
     LogLevel::error},
    {"sanitizers", "==%9==%L: ", "==71==ERROR: AddressSanitizer: heap-use-after-free",
     LogLevel::error},
    {"Ceph", "*** Caught signal ", "*** Caught signal (Segmentation fault) **", LogLevel::error},
    {"Erlang",
     "=CRASH REPORT=", "=CRASH REPORT==== 2-Jan-2030::03:04:05.000006 ===", LogLevel::error},
    {"JVM", "# A fatal error ", "# A fatal error has been detected", LogLevel::error},
    {"JVM", "# There is insufficient ", "# There is insufficient memory", LogLevel::error},
    {"JVM", "Terminating due to ", "Terminating due to java.lang.OutOfMemoryError",
     LogLevel::error},
    {"Node.js", "%~Error [ERR_", "AssertionError [ERR_ASSERTION]: no leader", LogLevel::error},
    {"Python", "  + Exception Group ", "  + Exception Group Traceback", LogLevel::error},
    {"Python", "Fatal Python error: ", "Fatal Python error: Aborted", LogLevel::error},
    {"Rust", "fatal runtime error: ", "fatal runtime error: stack overflow", LogLevel::error},
    {"Zig", "thread %9 panic: ", "thread 71 panic: integer overflow", LogLevel::error},
    {"Zig", "Segmentation fault at ", "Segmentation fault at address 0x0", LogLevel::error},
    {"Zig", "/%~.zig:%9:%9: 0x", "/src/log.zig:7:5: 0x1044179 in append (db)", LogLevel::error},
});

// The characters by which a layout marks each level.
struct LevelMarks {
  std::string_view debug;
  std::string_view info;
  std::string_view warn;
  std::string_view error;

  std::optional<LogLevel> level_of(char mark) const {
    if (debug.find(mark) != debug.npos) return LogLevel::debug;
    if (info.find(mark) != info.npos) return LogLevel::info;
    if (warn.find(mark) != warn.npos) return LogLevel::warn;
    if (error.find(mark) != error.npos) return LogLevel::error;
    return std::nullopt;
  }
};
constexpr LevelMarks kLetters{.debug = "D", .info = "IN", .warn = "W", .error = "ECF"};
constexpr LevelMarks kRedisSigns{.debug = ".-", .info = "*", .warn = "#", .error = ""};
constexpr LevelMarks kSyslogPriorities{.debug = "7", .info = "65", .warn = "4", .error = "3210"};

bool has_no_lower_case(std::string_view word) {
  return std::ranges::none_of(word, [](unsigned char c) { return std::islower(c) != 0; });
}

// A level stands out from prose: "WARN", "[warn]", "<Warning>", "warning:" or "level=warn".
std::optional<LogLevel> level_of_token(std::string_view token, std::string_view after) {
  std::string_view word = token;
  for (const std::string_view opening : {"[", "<", "(", "level="}) {
    if (word.starts_with(opening)) word.remove_prefix(opening.size());
  }
  word = word.substr(0, word.find_first_of("]>):"));
  const bool stands_out = word != token || after.starts_with('\t') || after.starts_with('|') ||
                          after.starts_with(" error:") || has_no_lower_case(word);
  return stands_out ? log_level_from(word) : std::nullopt;
}

// Whether the token is a time, a PID or the name of a logger or host.
bool is_of_log_head(std::string_view token, std::string_view after) {
  constexpr std::string_view kDates =
      "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun";
  const std::string_view next = after.substr(0, after.find(' ', 1));
  return token.find_first_of("0123456789[](){}-.@") != token.npos || after.starts_with('|') ||
         next == " -" || next == " |" || next.ends_with("]:") ||
         (token.size() == 3 && kDates.find(token) != kDates.npos) ||
         (token.size() > 1 && token.size() <= 4 && has_no_lower_case(token));  // a time zone
}

std::optional<LogLevel> level_after_head(std::string_view line) {
  constexpr int kMaxHeadTokens = 12;
  constexpr std::string_view kSeparators = " \t|";
  for (int count = 0; count < kMaxHeadTokens && !line.empty(); ++count) {
    line.remove_prefix(std::min(line.find_first_not_of(kSeparators), line.size()));
    const std::size_t bracket = line.find("][");
    const std::size_t end =
        std::min(line.find_first_of(kSeparators), bracket == line.npos ? bracket : bracket + 1);
    const std::string_view token = line.substr(0, end);
    line.remove_prefix(token.size());
    if (const auto level = level_of_token(token, line)) return level;
    // The name of a thread may have spaces. env_logger has its level among such words.
    const std::size_t close = line.find_first_of("[]");
    const bool is_in_brackets = close != line.npos && line[close] == ']';
    if (!is_in_brackets && !is_of_log_head(token, line)) break;
  }
  return std::nullopt;
}

std::size_t length_of_run(std::string_view text, int (*belongs)(int)) {
  const auto is_in = [belongs](unsigned char c) { return belongs(c) != 0; };
  return static_cast<std::size_t>(std::ranges::find_if_not(text, is_in) - text.begin());
}

std::optional<LogLevel> match_shape(std::string_view shape, std::string_view line,
                                    std::optional<LogLevel> level) {
  while (!shape.empty() && level) {
    if (line.empty()) return std::nullopt;
    const char code = shape[0] == '%' ? shape[1] : '\0';
    std::size_t length = code != '\0' || shape[0] == line[0] ? 1 : 0;
    shape.remove_prefix(code == '\0' ? 1 : 2);
    switch (code) {
      case 'h':
        return level_after_head(line);
      case '~':
        for (; !line.empty(); line.remove_prefix(1)) {
          if (const auto found = match_shape(shape, line, level)) return found;
        }
        return std::nullopt;
      case '9':
        length = length_of_run(line, ::isdigit);
        break;
      case 'w':
        length = length_of_run(line, ::isgraph);
        break;
      case 'L':
        length = length_of_run(line, ::isupper);
        if (length > 0) level = log_level_from(line.substr(0, length));
        break;
      case 'l':
        level = level_of_letter(line[0]);
        break;
      case 'r':
        level = kRedisSigns.level_of(line[0]);
        break;
      case 'p':
        level = kSyslogPriorities.level_of(line[0]);
        break;
      default:
        break;
    }
    if (length == 0) return std::nullopt;
    line.remove_prefix(length);
  }
  return level;
}

}  // namespace

std::span<const LogLayout> log_layouts() {
  return kLogLayouts;
}

std::optional<LogLevel> level_by_layout(const LogLayout& layout, std::string_view line) {
  return match_shape(layout.shape, line.substr(0, kMaxLogHeadBytes), layout.level);
}

std::optional<LogLevel> level_of_plain_line(std::string_view line) {
  for (const LogLayout& layout : kLogLayouts) {
    if (const auto level = level_by_layout(layout, line)) return level;
  }
  return is_failed_assertion(line) ? std::optional(LogLevel::error) : std::nullopt;
}

std::optional<LogLevel> level_of_letter(char letter) {
  return kLetters.level_of(letter);
}

bool continues_log_record(std::string_view line) {
  line = line.substr(0, kMaxLogHeadBytes);
  for (const std::string_view shape :
       {" ", "\t", "Caused by", "goroutine %9 ", "created by ", "[signal ", "panic(",
        "stack backtrace", "note: ", "During handling of ", "The above exception ", "*** ", "#",
        "%9-%~ DETAIL:  ", "%9-%~ HINT:  ", "%9-%~ CONTEXT:  ", "%9-%~ STATEMENT:  "}) {
    if (match_shape(shape, line, LogLevel::info)) return true;
  }
  // An exception, as in "a.b.Timeout: why" or "KeyError: 1", or a function of Go: "main.f(0x1)".
  const std::string_view name = line.substr(0, line.find_first_of(":("));
  return length_of_run(name, ::isalpha) > 0 && name.find(' ') == name.npos &&
         (name.find('.') != name.npos || name.ends_with("Error") || name.ends_with("Exception"));
}

}  // namespace node
