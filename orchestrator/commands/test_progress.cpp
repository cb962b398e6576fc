// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/test_progress.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace commands {
namespace {

constexpr std::size_t kTestsPerProgressLine = 200;
constexpr std::size_t kSlowTestSeconds = 30;
constexpr std::size_t kNameColumns = 50;

// Takes `word` and the blanks before it from the front of `text`.
bool take_word(std::string_view& text, std::string_view word) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  if (!text.starts_with(word)) return false;
  text.remove_prefix(word.size());
  return true;
}

bool take_number(std::string_view& text, std::size_t& number) {
  take_word(text, "");
  const auto taken = squall::take_number<std::size_t>(text);
  number = taken.value_or(number);
  return taken.has_value();
}

bool is_start(std::string_view line) {
  std::size_t id = 0;
  return take_word(line, "Start") && take_number(line, id) && take_word(line, ":");
}

// ctest's own list at its end: "\t 17 - name (Skipped)"
bool lists_skips(std::string_view line) {
  return line == "The following tests did not run:" ||
         (line.starts_with('\t') && line.contains(" (Skipped)"));
}

std::string_view trim_end(std::string_view text, std::string_view characters) {
  return text.substr(0, text.find_last_not_of(characters) + 1);
}

}  // namespace

// " 12/40 Test #17: name .......***Failed    0.01 sec"
struct TestProgress::Ended {
  std::size_t ordinal = 0;
  std::size_t total = 0;
  std::string_view name;
  std::string_view trouble;  // empty if it passed
  std::size_t seconds = 0;

  static std::optional<Ended> read(std::string_view line) {
    Ended test;
    std::size_t id = 0;
    if (!take_number(line, test.ordinal) || !take_word(line, "/") ||
        !take_number(line, test.total) || !take_word(line, "Test") || !take_word(line, "#") ||
        !take_number(line, id) || !take_word(line, ": ") || !line.ends_with(" sec")) {
      return std::nullopt;
    }
    line.remove_suffix(4);
    const std::string_view before_time = trim_end(line, "0123456789.");
    std::string_view time = line.substr(before_time.size());
    take_number(time, test.seconds);
    line = trim_end(before_time, " ");
    const bool passed = line.ends_with("   Passed");
    const std::size_t status = line.rfind(passed ? "   Passed" : "***");
    if (status == std::string_view::npos) return std::nullopt;
    test.name = trim_end(line.substr(0, status), ". ");
    if (!passed) test.trouble = line.substr(status + 3);
    return test;
  }
};

std::string TestProgress::on_line(std::string_view line) {
  if (is_start(line) || lists_skips(line)) return "";
  const std::optional<Ended> test = Ended::read(line);
  // The output of a failed test may hold the lines of another ctest.
  if (test && test->ordinal == done() + 1 && (total_ == 0 || test->total == total_))
    return on_ended(*test);
  if (test && test->trouble.empty()) return "";
  return fmt::format("{}{}\n", erase(), line);
}

std::string TestProgress::on_ended(const Ended& test) {
  total_ = test.total;
  if (!test.trouble.empty()) {
    const bool skipped = test.trouble == "Skipped" || test.trouble == "Not Run (Disabled)";
    ++(skipped ? skipped_ : failed_);
    if (skipped) return "";  // the summary groups them
    return fmt::format("{}{}: {}\n", erase(), test.trouble, test.name);
  }
  ++passed_;
  if (!on_terminal_ && done() % kTestsPerProgressLine != 0 && test.seconds < kSlowTestSeconds)
    return "";
  return fmt::format("{}[{}/{}] {} failed; {}{}", erase(), done(), total_, failed_,
                     test.name.substr(0, kNameColumns), on_terminal_ ? "" : "\n");
}

std::string TestProgress::closing() const {
  if (done() == 0) return "";
  return fmt::format("{}{} passed, {} failed, {} skipped\n", erase(), passed_, failed_, skipped_);
}

}  // namespace commands
