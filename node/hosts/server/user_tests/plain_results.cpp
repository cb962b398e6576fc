// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/plain_results.h"

#include <optional>

namespace node {
namespace {

// Empty unless the line begins with `start`.
std::string text_between(std::string_view line, std::string_view start, std::string_view end) {
  if (!line.starts_with(start)) return {};
  line.remove_prefix(start.size());
  return std::string(line.substr(0, line.find(end)));
}

// "test store::keeps ... FAILED"
std::optional<TestCase> cargo_test_in(std::string_view line) {
  if (line.ends_with(" --- FAILED"))  // with --quiet
    return TestCase{text_between(line, "", " --- "), TestCase::Outcome::failed};
  const std::string name = text_between(line, "test ", " ... ");
  if (name.empty()) return std::nullopt;
  if (line.ends_with(" ... FAILED")) return TestCase{name, TestCase::Outcome::failed};
  if (line.ends_with(" ... ok")) return TestCase{name, TestCase::Outcome::passed};
  return std::nullopt;
}

// "1/5 Test #1: keeps ......***Failed    0.01 sec"
std::optional<TestCase> ctest_test_in(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(" /0123456789"), line.size()));
  if (!line.starts_with("Test ") || !line.ends_with(" sec") || !line.contains(": ") ||
      !line.contains(" .."))
    return std::nullopt;
  TestCase test{text_between(line.substr(line.find(": ")), ": ", " ..")};
  if (line.contains("***")) test.outcome = TestCase::Outcome::failed;
  if (line.contains("***Skipped") || line.contains("(Disabled)"))
    test.outcome = TestCase::Outcome::skipped;
  line = line.substr(0, line.rfind(' '));
  test.took_us = test_duration_us(decimal_at_start(line.substr(line.rfind(' ') + 1)));
  return test;
}

// These lines may come long after their tests.
std::string failure_named_in(std::string_view line) {
  if (line.starts_with("[  FAILED  ] ") && line.ends_with(" ms)"))
    return text_between(line, "] ", " (");
  if (line.contains(".py::")) return text_between(line, "FAILED ", " - ");
  if (line.starts_with("FAIL: test") && line.ends_with(')'))
    return text_between(line, "FAIL: ", "\n");
  if (line.starts_with("ERROR: test") && line.ends_with(')'))
    return text_between(line, "ERROR: ", "\n");
  if (line.ends_with(" [build failed]")) return text_between(line, "FAIL\t", " [");
  const bool is_of_surefire = line.ends_with("<<< FAILURE!") || line.ends_with("<<< ERROR!");
  if (is_of_surefire && !line.contains("Tests run: ")) return text_between(line, "[ERROR] ", " ");
  return text_between(line, "--- FAIL: ", " (");
}

}  // namespace

// Cargo prints the output of each failed test at the end, below "---- NAME stdout ----".
void PlainResults::follow_cargo_output(std::string_view line) {
  const bool is_heading = line.starts_with("---- ") && line.ends_with(" stdout ----");
  if (is_heading) cargo_test_ = text_between(line, "---- ", " stdout ----");
  if (line == "failures:" || line == "successes:") cargo_test_.clear();
  if (is_heading || line.empty() || cargo_test_.empty()) return;
  const auto test = std::ranges::find(results_, cargo_test_, &TestCase::name);
  if (test != results_.end()) add_test_output(test->output, std::string(line) + '\n');
}

void PlainResults::on_line(std::string_view line, std::uint64_t now_us) {
  node_.on_line(line, now_us);
  follow_cargo_output(line);
  if (line.starts_with("FAIL ") || line.starts_with("PASS "))
    is_in_failed_jest_file_ = line.starts_with("FAIL ");
  const bool is_of_jest =
      is_in_failed_jest_file_ && line.starts_with("  ● ") && line != "  ● Console";
  const std::string failure =
      is_of_jest ? text_between(line, "  ● ", "\n") : failure_named_in(line);
  if (!failure.empty()) return hold_test(results_, {failure, TestCase::Outcome::failed});

  std::optional<TestCase> test = ctest_test_in(line);
  // CTest repeats a test that has failed only for --repeat until-pass.
  if (test)
    std::erase_if(results_, [&test](const TestCase& one) { return one.name == test->name; });
  if (!test) test = cargo_test_in(line);
  // An older Cargo with --quiet, or any with --nocapture, has no line with both name and result.
  if (line.starts_with("test result: FAILED.") &&
      std::ranges::none_of(results_, [](const TestCase& one) { return is_failure(one); }))
    test = TestCase{"cargo test", TestCase::Outcome::failed};
  if (!test) return;
  test->ended_us = now_us;
  hold_test(results_, *std::move(test));
}

TestCases PlainResults::results() const {
  TestCases all = results_;
  all.append_range(node_.results());
  return all;
}

}  // namespace node
