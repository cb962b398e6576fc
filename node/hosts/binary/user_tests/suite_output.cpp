// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/user_tests/suite_output.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "node/protocol/log_record.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

// A script may print "ok" for hours.
constexpr std::size_t kMaxHeldTests = 10'000;

// "not ok 3 - name # TODO why"
std::optional<TestCase> tap_test_in(std::string_view line, std::uint64_t number) {
  const bool has_failed = line.starts_with("not ");
  if (has_failed) line.remove_prefix(4);
  if (line != "ok" && !line.starts_with("ok ")) return std::nullopt;
  line.remove_prefix(2);
  std::string lower(line);
  std::ranges::transform(lower, lower.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  const std::size_t directive = std::min(
      {lower.find(" # skip"), lower.find(" # todo"), lower.find(" #skip"), lower.find(" #todo")});
  line = line.substr(0, std::min(directive, lower.find(" # time=")));
  for (const char* skipped : {" ", "0123456789", " -"})
    line.remove_prefix(std::min(line.find_first_not_of(skipped), line.size()));
  TestCase test{line.empty() ? fmt::format("test {}", number) : std::string(line)};
  if (has_failed) test.outcome = TestCase::Outcome::failed;
  if (directive != std::string::npos) test.outcome = TestCase::Outcome::skipped;
  return test;
}

// "1..4", perhaps with a comment.
std::optional<std::uint64_t> tap_plan_in(std::string_view line) {
  if (!line.starts_with("1..")) return std::nullopt;
  std::uint64_t count = 0;
  const auto [end, error] = std::from_chars(line.begin() + 3, line.end(), count);
  const std::string_view rest(end, line.end());
  return error == std::errc() && (rest.empty() || rest.starts_with(" #")) ? std::optional(count)
                                                                          : std::nullopt;
}

std::string_view failure_named_in(std::string_view line) {
  const auto between = [line](std::string_view start, std::string_view end) {
    if (!line.starts_with(start)) return std::string_view();
    const std::string_view rest = line.substr(start.size());
    return rest.substr(0, rest.find(end));
  };
  if (line.ends_with(" ... FAILED")) return between("test ", " ... ");
  if (line.find(".py::") != line.npos) return between("FAILED ", " - ");
  if (line.starts_with("FAIL: test") && line.ends_with(')')) return between("FAIL: ", "\n");
  if (line.starts_with("ERROR: test") && line.ends_with(')')) return between("ERROR: ", "\n");
  return between("--- FAIL: ", " (");
}

}  // namespace

void add_test_output(std::string& output, std::string_view more) {
  constexpr std::size_t kKeptAtEachEnd = 1500;
  output += more;
  if (output.size() <= 2 * kKeptAtEachEnd) return;
  output = fmt::format("{}\n[...]\n{}", squall::first_bytes(output, kKeptAtEachEnd),
                       squall::last_bytes(output, kKeptAtEachEnd));
}

std::string SuiteOutput::on_line(const std::string& line) {
  if (std::optional<std::string> shown = on_go_event(line)) return *std::move(shown);
  const std::string plain = without_colours(line);
  on_tap_line(plain);
  if (const auto name = failure_named_in(plain);
      !name.empty() && named_failures_.size() < kMaxHeldTests)
    named_failures_.push_back({std::string(name), TestCase::Outcome::failed});
  return line;
}

void SuiteOutput::on_end(bool has_failed) {
  release_tap(0);
  // A panic or a timeout ends the program of a package, and its running tests get no result.
  while (has_failed && !go_output_.empty())
    end_go_test(std::string(go_output_.rbegin()->first), TestCase::Outcome::failed);
}

// `go doc test2json` describes the events.
std::optional<std::string> SuiteOutput::on_go_event(const std::string& line) try {
  if (!line.starts_with('{') || line.find("\"Action\":") == line.npos) return std::nullopt;
  const nlohmann::json event = nlohmann::json::parse(line);
  if (!event.contains("Test") && !event.contains("Package") && !event.contains("ImportPath"))
    return std::nullopt;
  const std::string action = event.value("Action", "");
  std::string output = event.value("Output", "");
  if (const std::string test = event.value("Test", ""); !test.empty()) {
    const std::string package = event.value("Package", "");
    const std::string name = package.empty() ? test : package + '.' + test;
    const bool is_framing =
        output.starts_with("=== ") || output.find("--- ") == output.find_first_not_of(' ');
    if (action == "run" || action == "cont") go_output_.try_emplace(name);
    if (!is_framing && go_output_.contains(name)) add_test_output(go_output_[name], output);
    if (action == "pause") go_output_.erase(name);
    if (action == "pass" || action == "bench") end_go_test(name, TestCase::Outcome::passed);
    if (action == "fail") end_go_test(name, TestCase::Outcome::failed);
    if (action == "skip") end_go_test(name, TestCase::Outcome::skipped);
  }
  if (output.ends_with('\n')) output.pop_back();
  return output;
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

// A test fails along with each of its subtests, which is no failure of its own unless it says more.
void SuiteOutput::end_go_test(const std::string& name, TestCase::Outcome outcome) {
  const auto subtest = go_failures_.lower_bound(name + '/');
  if (subtest == go_failures_.end() || !subtest->starts_with(name + '/') ||
      !go_output_[name].empty())
    results_.push_back({name, outcome, go_output_[name]});
  if (outcome == TestCase::Outcome::failed) go_failures_.insert(name);
  go_output_.erase(name);
}

// A command may print several streams of TAP, one after the other.
void SuiteOutput::on_tap_line(std::string_view line) {
  const std::optional<std::uint64_t> plan = tap_plan_in(line);
  if (plan) planned_ = planned_.value_or(0) + *plan;
  is_tap_ = is_tap_ || plan || line.starts_with("TAP version ");
  has_bailed_out_ = has_bailed_out_ || line.starts_with("Bail out!");
  if (std::optional<TestCase> test = tap_test_in(line, tap_tests_ + 1)) {
    ++tap_tests_;
    release_tap(0);
    // The next test may hang, so a failure comes at once, and again with its diagnostics.
    if (is_tap_ && test->outcome == TestCase::Outcome::failed) results_.push_back(*test);
    if (tap_.size() < kMaxHeldTests * (test->outcome == TestCase::Outcome::failed ? 2 : 1))
      tap_.push_back(*std::move(test));
  } else if (!tap_.empty() && (line.starts_with('#') || line.starts_with(' '))) {
    add_test_output(tap_.back().output, fmt::format("{}\n", line));
  }
  release_tap(1);
}

void SuiteOutput::release_tap(std::size_t kept) {
  if (!is_tap_ || tap_.size() <= kept) return;
  const auto end = tap_.end() - static_cast<std::ptrdiff_t>(kept);
  results_.insert(results_.end(), tap_.begin(), end);
  tap_.erase(tap_.begin(), end);
}

}  // namespace node
