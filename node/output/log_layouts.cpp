// SPDX-License-Identifier: Apache-2.0
#include "node/output/log_layouts.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <deque>
#include <string>
#include <vector>

#include <regex.h>

#include "node/output/crash_reports.h"
#include "raft/assert.h"

namespace node {
namespace {

// A level is near the start of its line, and a line may have a megabyte.
constexpr std::size_t kMaxLogHeadBytes = 300;

// The characters by which a layout marks each level.
struct LevelMarks {
  std::string_view debug;
  std::string_view info;
  std::string_view warn;
  std::string_view error;

  std::optional<LogLevel> level_of(char mark) const {
    if (debug.contains(mark)) return LogLevel::debug;
    if (info.contains(mark)) return LogLevel::info;
    if (warn.contains(mark)) return LogLevel::warn;
    if (error.contains(mark)) return LogLevel::error;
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
  const bool has_scope = word.ends_with("):");  // as in Zig's "error(replica):"
  word = word.substr(0, word.find_first_of(has_scope ? "(" : "]>):"));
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
         (token.size() == 3 && kDates.contains(token)) ||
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

std::optional<LogLevel> level_by_redis_sign(std::string_view mark) {
  return kRedisSigns.level_of(mark.front());
}
std::optional<LogLevel> level_by_priority(std::string_view mark) {
  return kSyslogPriorities.level_of(mark.front());
}

constexpr auto kLogLayouts = std::to_array<LogLayout>({
    {"glog, klog", "([A-Z])[0-9]+ [0-9]+:[0-9]+:[0-9]+",
     "E20300102 03:04:05.000006  4711 log.cpp:12] Fail to open", LogLevel::error, level_by_letter},
    {"Redis", R"([0-9]+:[^ ]+ [0-9]+ [^ ]+ [0-9]+ [0-9]+:[0-9]+:[0-9]+\.[0-9]+ ([-.*#]) )",
     "7:X 01 Jan 2030 03:04:05.006 # +sdown master", LogLevel::warn, level_by_redis_sign},
    {"capnslog", R"([0-9]+-[^ ]+ [^ ]+ ([A-Z]) \| )",
     "2030-01-02 03:04:05.000006 C | etcdmain: listen tcp", LogLevel::error, level_by_letter},
    {"logrus", R"(([A-Z]+)\[[0-9]+)", "ERRO[0012] cannot open the log", LogLevel::error,
     log_level_from},
    {"PostgreSQL", R"([0-9]+-.* \[[0-9]+] .*LOG:  )",
     "2030-01-02 03:04:05.006 UTC [71] LOG:  redo starts", LogLevel::info},
    {"PostgreSQL", "[0-9]+-([^:]|:[^ ]|: [^ ])*:? ([A-Z]+):  ",
     "2030-01-02 03:04:05.006 UTC [71] ann@shop FATAL:  no role", LogLevel::error, log_level_from},
    {"MySQL", R"([0-9]+-.* [0-9]+ \[Note] )", "2030-01-02  3:04:05 0 [Note] WSREP: Shifting",
     LogLevel::info},
    {"Tarantool", R"([0-9]+-[^ ]+ [^ ]+ \[[0-9]+] [^>]* ([A-Z])> )",
     "2030-01-02 03:04:05.006 [71] main/103/init F> can't initialize", LogLevel::error,
     level_by_letter},
    {"Ceph", "[0-9]+-[0-9]+-[0-9]+T[^ ]+ [^ ]+ -1 ",
     "2030-01-02T03:04:05.006+0000 7f4eb0839640 -1 mon.n1 failed", LogLevel::error},
    {"Ruby", R"(([A-Z]), \[[0-9]+-)", "W, [2030-01-02T03:04:05.000006 #71]  WARN -- : slow",
     LogLevel::warn, level_by_letter},
    {"systemd", "<([0-7])>", "<3>cannot open the log", LogLevel::error, level_by_priority},
    {"Erlang", "=([A-Z]+) REPORT=", "=ERROR REPORT==== 2-Jan-2030::03:04:05.000006 ===",
     LogLevel::error, log_level_from},
    {"Erlang", "=SUPERVISOR REPORT=", "=SUPERVISOR REPORT==== 2-Jan-2030::03:04:05.000006 ===",
     LogLevel::error},
    {"Erlang",
     "=PROGRESS REPORT=", "=PROGRESS REPORT==== 2-Jan-2030::03:04:05.000006 ===", LogLevel::info},
    {".NET", R"(([0-9][^a-z]* )?fail: [^ ]+\[[0-9]+])", "fail: Raft.Node[0]", LogLevel::error},
    {".NET", R"(([0-9][^a-z]* )?(dbug|trce): [^ ]+\[[0-9]+])", "dbug: Raft.Node[0]",
     LogLevel::debug},
    {"hclog, zap, slog, log4j, tracing, spdlog, syslog and others", "",
     "03:04:05.006 [raft apply thread] ERROR a.b.Node - failed", LogLevel::error, level_after_head},
    {"Java", "Exception in thread ", "Exception in thread \"main\" java.io.IOException: full",
     LogLevel::error},
    {".NET", "Unhandled [Ee]xception[.:] ", "Unhandled exception. System.IO.IOException: full",
     LogLevel::error},
    {"Elixir", R"(\*\* \([A-Za-z.]+\) )", "** (MatchError) no match of right hand side",
     LogLevel::error},
    {"Ruby", R"([^ ]+\.rb:[0-9]+:in .*\([A-Z][A-Za-z:]*\)$)",
     "log.rb:7:in 'append': full (IOError)", LogLevel::error},
    {"Python", R"(Traceback \(most recent)", "Traceback (most recent call last):", LogLevel::error},
    {"Rust", "thread '.* panicked at ",
     "thread 'main' panicked at src/main.rs:2:5:", LogLevel::error},
    {"libstdc++", "terminate called ", "terminate called without an active exception",
     LogLevel::error},
    {"glibc", ".*: Assertion `", "db: log.c:12: append: Assertion `n > 0' failed.",
     LogLevel::error},
    {"sanitizers", "==[0-9]+==([A-Z]+): ", "==71==ERROR: AddressSanitizer: heap-use-after-free",
     LogLevel::error, log_level_from},
    {"Ceph", R"(\*\*\* Caught signal )", "*** Caught signal (Segmentation fault) **",
     LogLevel::error},
    {"Erlang",
     "=CRASH REPORT=", "=CRASH REPORT==== 2-Jan-2030::03:04:05.000006 ===", LogLevel::error},
    {"JVM", "# A fatal error ", "# A fatal error has been detected", LogLevel::error},
    {"JVM", "# There is insufficient ", "# There is insufficient memory", LogLevel::error},
    {"JVM", "Terminating due to ", "Terminating due to java.lang.OutOfMemoryError",
     LogLevel::error},
    {"Node.js", R"(.*Error \[ERR_)", "AssertionError [ERR_ASSERTION]: no leader", LogLevel::error},
    {"Python", R"(  \+ Exception Group )", "  + Exception Group Traceback", LogLevel::error},
    {"Python", "Fatal Python error: ", "Fatal Python error: Aborted", LogLevel::error},
    {"Rust", "fatal runtime error: ", "fatal runtime error: stack overflow", LogLevel::error},
    {"Zig", "thread [0-9]+ panic: ", "thread 71 panic: integer overflow", LogLevel::error},
    {"Zig", "Segmentation fault at ", "Segmentation fault at address 0x0", LogLevel::error},
    {"Zig", R"(/.*\.zig:[0-9]+:[0-9]+: 0x)", "/src/log.zig:7:5: 0x1044179 in append (db)",
     LogLevel::error},
});

// A POSIX extended regular expression for the start of a line.
class LineStart {
 public:
  explicit LineStart(std::string_view pattern) {
    const int error = ::regcomp(&compiled_, ('^' + std::string(pattern)).c_str(), REG_EXTENDED);
    RAFT_ASSERT(error == 0);
  }
  LineStart(const LineStart&) = delete;
  LineStart& operator=(const LineStart&) = delete;
  ~LineStart() { ::regfree(&compiled_); }

  bool matches(const std::string& line) const {
    return ::regexec(&compiled_, line.c_str(), 0, nullptr, 0) == 0;
  }

  // The whole line if the pattern has no group. Precondition: matches(line), which is faster.
  std::string_view last_group(const std::string& line) const {
    if (compiled_.re_nsub == 0) return line;
    std::vector<regmatch_t> groups(compiled_.re_nsub + 1);
    const int error = ::regexec(&compiled_, line.c_str(), groups.size(), groups.data(), 0);
    RAFT_ASSERT(error == 0);
    return {line.begin() + groups.back().rm_so, line.begin() + groups.back().rm_eo};
  }

 private:
  regex_t compiled_{};
};

std::optional<LogLevel> level_of_head(const std::string& head, const LogLayout& layout,
                                      const LineStart& pattern) {
  if (!pattern.matches(head)) return std::nullopt;
  return layout.read_level != nullptr ? layout.read_level(pattern.last_group(head)) : layout.level;
}

std::string head_of_line(std::string_view line) {
  return std::string(line.substr(0, kMaxLogHeadBytes));
}

std::deque<LineStart> compile_layouts() {
  std::deque<LineStart> patterns;
  for (const LogLayout& layout : kLogLayouts)
    patterns.emplace_back(layout.pattern);
  return patterns;
}

}  // namespace

std::span<const LogLayout> log_layouts() {
  return kLogLayouts;
}

std::optional<LogLevel> level_by_layout(const LogLayout& layout, std::string_view line) {
  return level_of_head(head_of_line(line), layout, LineStart(layout.pattern));
}

std::optional<LogLevel> level_of_plain_line(std::string_view line) {
  // glibc locks a pattern while it matches, and a forked worker would inherit another thread's
  // lock.
  thread_local const std::deque<LineStart> kPatterns = compile_layouts();
  const std::string head = head_of_line(line);
  for (std::size_t i = 0; i < kLogLayouts.size(); ++i) {
    if (const auto level = level_of_head(head, kLogLayouts.at(i), kPatterns[i])) return level;
  }
  return is_failed_assertion(line) ? std::optional(LogLevel::error) : std::nullopt;
}

std::optional<LogLevel> level_by_letter(std::string_view mark) {
  return mark.empty() ? std::nullopt : kLetters.level_of(mark.front());
}

bool continues_log_record(std::string_view line) {
  line = line.substr(0, kMaxLogHeadBytes);
  thread_local const LineStart kDetail(
      "([ \t#]|Caused by|goroutine [0-9]+ |created by |\\[signal |panic\\(|stack backtrace|note: |"
      "During handling of |The above exception |\\*\\*\\* |"
      "[0-9]+-.* (DETAIL|HINT|CONTEXT|STATEMENT):  )");
  if (kDetail.matches(std::string(line))) return true;
  // An exception, as in "a.b.Timeout: why" or "KeyError: 1", or a function of Go: "main.f(0x1)".
  const std::string_view name = line.substr(0, line.find_first_of(":("));
  const bool starts_with_letter =
      !name.empty() && std::isalpha(static_cast<unsigned char>(name.front())) != 0;
  return starts_with_letter && !name.contains(' ') &&
         (name.contains('.') || name.ends_with("Error") || name.ends_with("Exception"));
}

}  // namespace node
