// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/node_spec.h"

#include <array>
#include <ranges>
#include <utility>

namespace node {
namespace {

// "✔ name (1.5ms) # TODO". A test that took no time has no duration.
std::optional<TestCase> spec_test_in(std::string_view text) {
  using enum TestCase::Outcome;
  constexpr auto kSigns = std::to_array<std::pair<std::string_view, TestCase::Outcome>>(
      {{"✔ ", passed}, {"✖ ", failed}, {"﹣ ", skipped}, {"⚠ ", skipped}});
  const auto* const sign =
      std::ranges::find_if(kSigns, [text](const auto& one) { return text.starts_with(one.first); });
  if (sign == kSigns.end() || text == "✖ failing tests:") return std::nullopt;
  text.remove_prefix(sign->first.size());
  TestCase test{std::string(text), sign->second};
  const std::size_t end = text.rfind("ms)");
  const std::size_t begin = end == text.npos ? end : text.rfind(" (", end);
  if (begin == text.npos || text.find_first_not_of("0123456789.", begin + 2) != end) return test;
  test.name.erase(begin);
  test.took_us = test_duration_us(decimal_at_start(text.substr(begin + 2)) / 1000);
  const std::string_view directive = text.substr(end);
  const bool is_todo = directive.contains(" # ") && !directive.ends_with(" # EXPECTED FAILURE");
  if (is_todo) test.outcome = skipped;
  return test;
}

}  // namespace

void NodeSpec::on_line(std::string_view line, std::uint64_t now_us) {
  constexpr std::string_view kGroup = "▶ ";
  constexpr std::size_t kIndent = 2;
  constexpr std::size_t kMaxDepth = 32;
  const std::size_t indent = line.find_first_not_of(' ');
  if (indent == line.npos) return;
  const std::string_view text = line.substr(indent);
  if (indent > 0 && repeated_)
    return add_test_output(results_[*repeated_].output, std::string(text) + '\n');
  repeated_.reset();

  const bool is_repeat = std::exchange(is_below_location_, line.starts_with("test at "));
  const std::size_t depth = indent / kIndent;
  std::optional<TestCase> test = spec_test_in(text);
  if (test && is_repeat) {
    test->ended_us = now_us;
    on_repeat(*std::move(test));
  } else if (test && depth <= groups_.size()) {
    test->ended_us = now_us;
    on_result(*std::move(test), depth);
  } else if (text.starts_with(kGroup) && depth == groups_.size() && depth < kMaxDepth) {
    groups_.push_back({std::string(text.substr(kGroup.size()))});
  } else if (line.starts_with("ℹ pass ")) {
    on_summary(line != "ℹ pass 0");
  }
}

// A group ends with a result of its own, which counts only if none of its tests explains it.
void NodeSpec::on_result(TestCase test, std::size_t depth) {
  const bool ends_group = depth < groups_.size();
  const bool counts = !ends_group || (is_failure(test) && !groups_[depth].has_failure);
  groups_.resize(depth);
  for (Group& group : groups_ | std::views::reverse) {
    group.has_failure = group.has_failure || is_failure(test);
    test.name.insert(0, group.name + " > ");
  }
  if (counts || is_pass(test)) hold_test(counts ? unconfirmed_ : passed_groups_, std::move(test));
}

// Only the first mention of a failure shows its groups.
void NodeSpec::on_repeat(TestCase test) {
  const auto first = std::ranges::find_if(awaiting_repeat_, [&test](const TestCase& one) {
    return one.name == test.name || one.name.ends_with(" > " + test.name);
  });
  if (first != awaiting_repeat_.end()) {
    test = *first;
    awaiting_repeat_.erase(first);
  }
  const std::size_t place = results_.size();
  if (is_failure(test)) hold_test(results_, std::move(test));
  if (results_.size() > place) repeated_ = place;
}

// A suite without tests is printed like a test that has passed, and a test with subtests like a
// suite. Only the count of passes tells them apart.
void NodeSpec::on_summary(bool has_passes) {
  if (has_passes && std::ranges::none_of(unconfirmed_, is_pass))
    unconfirmed_.append_range(passed_groups_);
  awaiting_repeat_.clear();
  for (TestCase& test : std::exchange(unconfirmed_, {})) {
    if (!has_passes && is_pass(test)) test.outcome = TestCase::Outcome::skipped;
    TestCases& cases = is_failure(test) ? awaiting_repeat_ : results_;
    hold_test(cases, std::move(test));
  }
  passed_groups_.clear();
  groups_.clear();
}

// A runner that hangs prints no summary. Its failures still differ from other text by a duration.
TestCases NodeSpec::results() const {
  TestCases all = results_;
  for (const TestCase& test : unconfirmed_)
    if (is_failure(test) && test.took_us > 0) all.push_back(test);
  return all;
}

}  // namespace node
