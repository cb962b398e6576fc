// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/suite_output.h"

#include "node/output/log_record.h"

namespace node {

std::string SuiteOutput::on_line(const std::string& line, std::uint64_t now_us) {
  if (std::optional<std::string> shown = go_.on_line(line, now_us)) {
    add(go_.take_results());
    return *std::move(shown);
  }
  const std::string plain = without_colours(line);
  tap_.on_line(plain, now_us);
  add(tap_.take_results());
  plain_.on_line(plain, now_us);
  return line;
}

std::string SuiteOutput::on_text(const std::string& line, std::uint64_t now_us) {
  plain_.on_line(without_colours(line), now_us);
  return line;
}

// A report has settled its own retries, and knows less about a failure that was seen as it
// happened.
void SuiteOutput::on_report(TestCases cases) {
  std::erase_if(cases, [this](const TestCase& test) { return failing_.contains(test.name); });
  for (TestCase& test : cases) {
    has_retries_ = has_retries_ || test.is_retry;
    test.is_retry = false;
  }
  add(std::move(cases));
}

void SuiteOutput::add(TestCases cases) {
  for (TestCase& test : cases) {
    has_results_ = true;
    has_retries_ = has_retries_ || test.is_retry;
    if (is_failure(test)) failing_.insert(test.name);
    if (test.is_retry) failing_.erase(test.name);
    results_.push_back(std::move(test));
  }
}

void SuiteOutput::on_end(End end) {
  tap_.on_end();
  add(tap_.take_results());
  if (end == End::failed) go_.fail_running_tests();
  add(go_.take_results());
  // The text does not tell which of its failures a retry has excused.
  if (has_failure() || has_retries_) return;

  TestCases named = plain_.results();
  if (has_results_) std::erase_if(named, [](const TestCase& test) { return !is_failure(test); });
  const auto failure = std::ranges::find_if(named, is_failure);
  if (end == End::passed && failure != named.end()) {
    doubtful_test_ = failure->name;
  } else {
    add(std::move(named));
  }
}

}  // namespace node
