// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/go_events.h"

#include <nlohmann/json.hpp>

namespace node {

std::optional<std::string> GoEvents::on_line(const std::string& line, std::uint64_t now_us) try {
  if (!line.starts_with('{') || !line.contains("\"Action\":")) return std::nullopt;
  const nlohmann::json event = nlohmann::json::parse(line);
  if (!event.contains("Test") && !event.contains("Package") && !event.contains("ImportPath"))
    return std::nullopt;
  now_us_ = now_us;
  const std::string action = event.value("Action", "");
  const std::string package = event.value("Package", "");
  std::string output = event.value("Output", "");
  PackageRun& run = packages_[package];
  if (const std::string test = event.value("Test", ""); !test.empty()) {
    const std::string name = package.empty() ? test : package + '.' + test;
    const auto end_as = [&](TestCase::Outcome outcome) {
      end_test(run, {.name = name,
                     .outcome = outcome,
                     .took_us = test_duration_us(event.value("Elapsed", 0.0))});
    };
    const bool is_framing =
        output.starts_with("=== ") || output.find("--- ") == output.find_first_not_of(' ');
    if (action == "run" || action == "cont") run.running.try_emplace(name);
    if (!is_framing && run.running.contains(name)) add_test_output(run.running[name], output);
    if (action == "pause") run.running.erase(name);
    if (action == "pass" || action == "bench") end_as(TestCase::Outcome::passed);
    if (action == "fail") end_as(TestCase::Outcome::failed);
    if (action == "skip") end_as(TestCase::Outcome::skipped);
  } else {
    add_test_output(run.output, output);
    if (action == "pass" || action == "fail") end_package(package, action == "fail");
  }
  if (output.ends_with('\n')) output.pop_back();
  return output;
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

void GoEvents::end_test(PackageRun& run, TestCase test) {
  test.output = std::move(run.running[test.name]);
  test.ended_us = now_us_;
  run.running.erase(test.name);
  if (is_failure(test)) run.failed.insert(test.name);
  const auto is_part_of = [&test](const std::string& failed) {
    return (test.name + '/').starts_with(failed + '/');
  };
  if (std::ranges::none_of(failed_earlier_, is_part_of)) run.has_other_tests = true;
  if (test.outcome == TestCase::Outcome::passed && failed_earlier_.contains(test.name))
    run.passed_again.push_back(test);
  // A test fails along with each of its subtests, which is no failure of its own unless it says
  // more.
  const auto subtest = run.failed.lower_bound(test.name + '/');
  const bool has_failed_subtest =
      subtest != run.failed.end() && subtest->starts_with(test.name + '/');
  if (!has_failed_subtest || !test.output.empty()) results_.push_back(std::move(test));
}

void GoEvents::fail_running_tests(PackageRun& run) {
  while (!run.running.empty())
    end_test(run, {run.running.rbegin()->first, TestCase::Outcome::failed});
}

void GoEvents::fail_running_tests() {
  for (auto& [package, run] : packages_)
    fail_running_tests(run);
}

void GoEvents::end_package(const std::string& package, bool has_failed) {
  PackageRun run = std::move(packages_.extract(package).mapped());
  if (has_failed) fail_running_tests(run);
  // It did not build, or its TestMain has failed.
  if (has_failed && run.failed.empty())
    results_.push_back({package, TestCase::Outcome::failed, run.output});
  for (TestCase& test : run.passed_again) {
    test.is_retry = !run.has_other_tests && !run.failed.contains(test.name);
    if (test.is_retry) results_.push_back(std::move(test));
  }
  failed_earlier_.merge(run.failed);
}

}  // namespace node
