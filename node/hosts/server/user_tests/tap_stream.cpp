// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/tap_stream.h"

#include <fmt/format.h>

#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"

namespace node {
namespace {

// `bats -T` ends a name with " in 12ms".
void take_duration_from_name(TestCase& test) {
  constexpr std::string_view kIn = " in ";
  const std::size_t at = test.name.rfind(kIn);
  if (at == std::string::npos) return;
  const std::string time = test.name.substr(at + kIn.size());
  if (time.size() <= 2 || !time.ends_with("ms") ||
      time.find_first_not_of("0123456789") != time.size() - 2)
    return;
  test.took_us = test_duration_us(decimal_at_start(time) / 1000);
  test.name.erase(at);
}

// "not ok 3 - name # TODO why"
std::optional<TestCase> tap_test_in(std::string_view line, std::uint64_t number) {
  const bool has_failed = line.starts_with("not ");
  if (has_failed) line.remove_prefix(4);
  if (line != "ok" && !line.starts_with("ok ")) return std::nullopt;
  line.remove_prefix(2);
  const std::string lower = squall::lower_case(line);
  const std::size_t directive = std::min(
      {lower.find(" # skip"), lower.find(" # todo"), lower.find(" #skip"), lower.find(" #todo")});
  line = line.substr(0, std::min({directive, lower.find(" # time="), lower.find(" # in "),
                                  lower.find(" # timeout after ")}));
  const auto skip = [&line](const char* characters) {
    line.remove_prefix(std::min(line.find_first_not_of(characters), line.size()));
  };
  skip(" ");
  skip("0123456789");
  const bool may_be_of_bats = !line.starts_with(" - ");
  skip(" -");
  TestCase test{line.empty() ? fmt::format("test {}", number) : std::string(line)};
  if (may_be_of_bats) take_duration_from_name(test);
  if (has_failed) test.outcome = TestCase::Outcome::failed;
  if (directive != std::string::npos) test.outcome = TestCase::Outcome::skipped;
  return test;
}

// "1..4", perhaps with a comment.
std::optional<std::uint64_t> tap_plan_in(std::string_view line) {
  if (!line.starts_with("1..")) return std::nullopt;
  std::string_view rest = line.substr(3);
  const auto count = squall::take_number<std::uint64_t>(rest);
  return rest.empty() || rest.starts_with(" #") ? count : std::nullopt;
}

// "ok  <tab>shop/store<tab>3.010s"
bool is_summary_of_go(std::string_view line) {
  return line.starts_with("ok  \t");
}

// "t/store.t .... "
bool is_heading_of_prove(std::string_view line) {
  const std::size_t dots = line.rfind(" ..");
  return dots != line.npos && line.find_first_not_of(". ", dots) == line.npos;
}

}  // namespace

// `prove -v` ends the stream of each file with its own "ok", perhaps with a time.
bool TapStream::is_summary_of_prove(std::string_view line) const {
  return is_of_prove_ && file_has_plan_ && planned_ == tests_ &&
         (line == "ok" || line.starts_with("ok  "));
}

void TapStream::on_line(std::string_view line, std::uint64_t now_us) {
  constexpr std::size_t kIndentOfSubtest = 4;
  constexpr std::size_t kMaxDepth = 32;
  const std::size_t indent = line.find_first_not_of(' ');
  if (indent == line.npos || is_summary_of_prove(line) || is_summary_of_go(line)) return;
  const std::string_view text = line.substr(indent);
  const bool ends_yaml = indent < yaml_indent_ || (indent == yaml_indent_ && text == "...");
  if (ends_yaml) yaml_indent_.reset();
  if (!yaml_indent_ && open_ && indent > 0 && text == "---") yaml_indent_ = indent;
  if (yaml_indent_) return on_diagnostic(text);

  const std::size_t depth = indent / kIndentOfSubtest;
  const bool may_be_test =
      indent == 0 || (has_subtests_ && indent % kIndentOfSubtest == 0 && depth < kMaxDepth);
  if (auto test = may_be_test ? tap_test_in(text, tests_ + 1) : std::nullopt) {
    close_test();
    if (depth == 0) {
      ++tests_;
      // TAP names no file. The first failure keeps the plain title, as in a JUnit report.
      Namesakes& earlier = namesakes_[test->name];
      const bool is_first_failure = is_failure(*test) && !std::exchange(earlier.has_failure, true);
      if (++earlier.count > 1 && !is_first_failure)
        test->name += fmt::format(" ({})", earlier.count);
    }
    test->ended_us = now_us;
    // The run may end at any time, so a failure comes at once, and again with its diagnostics.
    if (is_tap_ && is_failure(*test) && depth == 0 && subtests_.empty()) hold_test(results_, *test);
    open_ = std::move(test);
    open_depth_ = depth;
    open_follows_empty_plan_ = std::exchange(has_empty_plan_, false);
  } else if (const auto plan = tap_plan_in(line)) {
    planned_ = planned_.value_or(0) + *plan;
    is_tap_ = file_has_plan_ = true;
    has_empty_plan_ = *plan == 0;
  } else if (text.starts_with("# Subtest")) {
    close_test();
    has_subtests_ = true;
  } else if (indent > 0 || text.starts_with('#')) {
    on_diagnostic(text);
  } else if (is_heading_of_prove(line) && planned_.value_or(0) == tests_) {
    is_of_prove_ = true;
    file_has_plan_ = false;
  }
  if (line.starts_with("TAP version ")) {
    is_tap_ = true;
    has_empty_plan_ = false;
  }
  has_bailed_out_ = has_bailed_out_ || line.starts_with("Bail out!");
}

// The output of a test begins with its error, which Node.js puts behind some bookkeeping.
void TapStream::on_diagnostic(std::string_view text) {
  constexpr std::string_view kDuration = "duration_ms: ";
  constexpr auto kBookkeeping = std::to_array<std::string_view>(
      {"---", "...", kDuration, "type: ", "location: ", "failureType: ", "error: |"});
  if (!open_) return;
  // Node.js prints "ok" for a suite even if it has no tests.
  if (text == "type: 'suite'" && !is_failure(*open_)) open_->outcome = TestCase::Outcome::skipped;
  if (text == "type: 'test'") {
    open_has_body_ = true;
    // If a filter leaves no test in a file, Node.js prints "1..0", and then "ok" for the file.
    if (open_follows_empty_plan_ && is_pass(*open_)) open_->outcome = TestCase::Outcome::skipped;
  }
  if (text.starts_with(kDuration))
    open_->took_us = test_duration_us(decimal_at_start(text.substr(kDuration.size())) / 1000);
  if (std::ranges::none_of(kBookkeeping, [text](auto start) { return text.starts_with(start); }))
    add_test_output(open_->output, fmt::format("{}\n", text));
}

void TapStream::close_test() {
  if (open_) collect_subtests(open_depth_, *open_);
  open_.reset();
  open_has_body_ = false;
}

// The parent decides whether the failure of a subtest counts, since it may expect one.
void TapStream::collect_subtests(std::size_t depth, TestCase parent) {
  TestCases all;
  for (std::size_t level = depth; level < subtests_.size(); ++level)
    all.append_range(subtests_[level]);
  subtests_.resize(depth);
  for (TestCase& test : all) {
    test.name.insert(0, parent.name + " > ");
    if (is_failure(test) && !is_failure(parent)) test.outcome = TestCase::Outcome::skipped;
  }
  const bool fails_by_itself = is_failure(parent) && std::ranges::none_of(all, is_failure);
  const bool passes_by_itself =
      open_has_body_ && is_pass(parent) && std::ranges::none_of(all, is_pass);
  if (all.empty() || fails_by_itself || passes_by_itself) all.push_back(std::move(parent));
  for (TestCase& test : all)
    hold_test(depth == 0 ? results_ : subtests_.back(), std::move(test));
}

void TapStream::on_end() {
  close_test();
  for (const TestCases& orphans : std::exchange(subtests_, {}))
    results_.append_range(orphans);
}

}  // namespace node
