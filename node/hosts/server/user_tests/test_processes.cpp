// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/test_processes.h"

#include <stdexcept>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/hosts/server/packets/packet.h"
#include "node/hosts/server/user_tests/sdk_assertion.h"
#include "node/protocol/exit_codes.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxMessageBytes = 500;
// A test may put a value into each message. The ones that must hold sometimes are then cut off.
constexpr std::size_t kMaxReportedAssertions = 2000;
constexpr std::size_t kMaxReportedCases = 5000;  // and as many again that fail

TestNews news_of(const Program::End& end) {
  if (end.exit_code == 0) return TestNews::passed;
  if (means_not_loaded(end.exit_code)) return TestNews::not_loaded;
  const bool is_from_outside = end.signal != 0 && ended_by_environment(-1, end.signal);
  return is_from_outside ? TestNews::unfinished : TestNews::failed;
}

TestNews news_of(SdkAssertion::State state) {
  if (state == SdkAssertion::State::failed) return TestNews::assertion_failed;
  return state == SdkAssertion::State::held ? TestNews::sometimes_held : TestNews::sometimes_missed;
}

// A node may have moved since the last command.
Variables variables_of_nodes(const ServerCommands& commands, bool has_host_names) {
  std::vector<std::string> names;
  std::vector<std::string> addresses;
  for (const raft::NodeId member : commands.members()) {
    addresses.push_back(commands.addresses().address_of(member));
    names.push_back(has_host_names ? commands.layout().host_of(member) : addresses.back());
  }
  return {{"SQUALL_NODES", fmt::format("{}", fmt::join(names, " "))},
          {"SQUALL_ADDRESSES", fmt::format("{}", fmt::join(addresses, " "))}};
}

}  // namespace

void TestProcesses::start(const Maintain& order) {
  WatchedProcess::Plan plan;
  try {
    plan = commands_.test(order.command);
    for (const std::string& word : order.command) {
      if (!is_assignment(word)) break;
      if (word.starts_with(kProjectWord)) move_into_project(plan, word.substr(kProjectWord.size()));
    }
  } catch (const std::runtime_error& error) {
    return report_({order.id, TestNews::not_loaded, {}, error.what()});
  }
  const std::filesystem::path file = folder_ / std::to_string(order.id) / "sdk.jsonl";
  files_.open(file);
  set_up_runner(plan, file.parent_path(), exported_variables());
  Variables& environment = plan.options.environment;
  environment.merge(variables_of_nodes(commands_, has_host_names_));
  environment["ANTITHESIS_SDK_LOCAL_OUTPUT"] = file;
  environment["ANTITHESIS_OUTPUT_DIR"] = file.parent_path();
  plan.options.grace_seconds = 0;  // the host forwards no packets while it waits for the end
  std::unique_ptr<StepSocket> steps;
  environment["SQUALL_STEP_SOCKET"] = file.parent_path() / "steps";
  try {
    steps =
        std::make_unique<StepSocket>(environment["SQUALL_STEP_SOCKET"], network_, poller_, bit_);
  } catch (const std::system_error& error) {
    // Some file systems have no sockets, and most tests need none.
    commands_.site().print(fmt::format("the tests cannot take steps: {}\n", error.what()));
  }
  running_.emplace_back(order, file, plan, poller_, bit_).steps = std::move(steps);
}

void TestProcesses::answer_step(std::uint64_t ticket, std::string_view text) {
  for (const Running& one : running_)
    if (one.steps) one.steps->answer(ticket, text);
}

void TestProcesses::move_into_project(WatchedProcess::Plan& plan, const std::string& project) {
  const std::filesystem::path host = folder_.parent_path();  // RUNS/SCENARIO/RUN/nodes/client
  const auto [place, is_new] =
      projects_.try_emplace(project, project, host / fmt::format("project{}", projects_.size() + 1),
                            host / "../../../..");
  const ProjectCopy& copy = place->second;
  plan.folder = copy.in_copy(project);
  if (plan.folder == project) throw std::runtime_error(project + " is a cache, and is not copied");
  for (std::string& word : plan.command)
    word = copy.in_copy(word);
  plan.options.environment.merge(toolchain_variables(exported_variables()));
  if (is_new) reports_.read_new(plan.folder);  // those of earlier days
}

void TestProcesses::read(raft::Time now) {
  for (auto one = running_.begin(); one != running_.end();)
    one = read_from(*one, now) ? running_.erase(one) : std::next(one);
}

void TestProcesses::give_up(std::uint64_t id, raft::Time now) {
  read_files(now);
  for (Running& one : running_)
    end_suite(one, SuiteOutput::End::cut_off);
  report_({id, TestNews::unfinished});
}

void TestProcesses::on_answer_of_node() {
  for (Running& one : running_)
    one.has_reached_node = true;
}

void TestProcesses::read_files(raft::Time now) {
  for (Running& one : running_) {
    report_assertions(one.id, one.assertions.new_lines());
    read_events(one, now);
  }
}

void TestProcesses::read_events(Running& one, raft::Time now) {
  for (const std::string& event : one.events.new_lines())
    one.suite.on_line(event, static_cast<std::uint64_t>(now.count()));
  // A later test may hang, and must not take these results with it.
  report_cases(one);
}

void TestProcesses::kill_all() {
  running_.clear();
  projects_.clear();
  commands_.site().print(output_.finish());
}

bool TestProcesses::read_from(Running& one, raft::Time now) {
  const std::string prefix = fmt::format("{} #{}: ", one.name, one.id);
  const bool prints_only_text =
      one.runner == "pytest" || one.runner == "unittest" || one.runner == "cargo";
  for (const std::string& printed : one.process.read().log_lines) {
    const auto now_us = static_cast<std::uint64_t>(now.count());
    const std::string line =
        prints_only_text ? one.suite.on_text(printed, now_us) : one.suite.on_line(printed, now_us);
    if (line.empty()) continue;
    one.tail.add(line + '\n');
    log_(prefix + line, prefix.size());
    commands_.site().print(output_.admit(prefix + line + '\n'));
  }
  const std::optional<Program::End>& end = one.process.program().end();
  read_events(one, now);
  for (TestReport& report : one.steps ? one.steps->read(last_ticket_) : std::vector<TestReport>{}) {
    report.id = one.id;
    report_(std::move(report));
  }
  if (end) report_end(one, *end);
  return end.has_value();
}

std::string TestProcesses::end_suite(Running& one, SuiteOutput::End end) {
  const bool shares_folder = std::ranges::count(running_, one.folder, &Running::folder) > 1;
  JunitReport of_user = reports_.read_new(one.folder, shares_folder);
  JunitReport ordered = reports_.read_new(one.assertions.path().parent_path());
  one.suite.on_report(std::move(of_user.cases));
  one.suite.on_report(std::move(ordered.cases));
  one.suite.on_end(end);
  report_cases(one);
  return of_user.problem.empty() ? ordered.problem : of_user.problem;
}

// Of a command that has exited with 0; empty if it passes.
std::string TestProcesses::why_no_pass(const Running& one) {
  if (one.suite.is_incomplete()) return "its TAP output does not have the tests of its plan";
  if (std::filesystem::exists(one.assertions.path().parent_path() / kPrematureExit))
    return "it exited with 0 in the middle of its tests";
  const bool may_hide_exit_code = one.runner.empty() || one.runner == "make" || one.runner == "npm";
  if (!may_hide_exit_code || one.suite.doubtful_test().empty()) return {};
  return fmt::format(
      "it exited with 0, but printed that {} failed. If a pipe hides the runner's exit code, set "
      "-o pipefail",
      squall::first_bytes(one.suite.doubtful_test(), kMaxMessageBytes));
}

void TestProcesses::report_end(Running& one, const Program::End& end) {
  const AssertionFiles::Contents contents = files_.close(one.assertions.path());
  report_assertions(one.id, contents.lines);
  if (contents.may_be_overwritten) report_({one.id, TestNews::overwritten_assertions});

  TestReport report{one.id, news_of(end)};
  SuiteOutput::End how = SuiteOutput::End::cut_off;
  if (report.what == TestNews::passed) how = SuiteOutput::End::passed;
  if (report.what == TestNews::failed) how = SuiteOutput::End::failed;
  const std::string unreadable = end_suite(one, how);
  const std::string doubt =
      unreadable.empty() ? why_no_pass(one) : "squall cannot read all of its report " + unreadable;
  if (one.suite.has_failure()) report.what = TestNews::failed;
  if (report.what != TestNews::passed) {
    report.text = fmt::format("it ended with {}{}", end.text(),
                              one.suite.has_failure() ? "" : one.tail.first_and_last_lines());
  } else if (!doubt.empty()) {
    report = {one.id, TestNews::unfinished, {}, doubt};
  } else {
    report.reached_no_node = !one.has_reached_node;
  }
  report_(std::move(report));
}

// A repeated command reports each outcome of a test only once.
void TestProcesses::report_cases(Running& one) {
  for (TestCase& test : one.suite.take_results()) {
    const bool is_decisive = is_failure(test) || test.is_retry;
    test.name.resize(squall::first_bytes(test.name, kMaxMessageBytes).size());
    if (reported_cases_.size() >= kMaxReportedCases * (is_decisive ? 2 : 1)) continue;
    const bool is_new = reported_cases_.emplace(one.name, test.outcome, test.name).second;
    if (is_new || is_decisive)
      report_({.id = one.id, .what = TestNews::case_ended, .test = std::move(test)});
  }
}

void TestProcesses::report_assertions(std::uint64_t id, const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    const std::optional<SdkAssertion> assertion = read_sdk_assertion(line);
    if (assertion ? assertion->state == SdkAssertion::State::fine : !looks_like_sdk_assertion(line))
      continue;
    TestReport report{id, TestNews::unreadable_assertion};
    if (assertion) {
      report = {id, news_of(assertion->state),
                std::string(squall::first_bytes(assertion->message, kMaxMessageBytes)),
                assertion->place_and_details};
    }
    const bool is_decisive = !assertion || report.what == TestNews::assertion_failed ||
                             reported_.contains({TestNews::sometimes_missed, report.assertion});
    if (!is_decisive && reported_.size() >= kMaxReportedAssertions) continue;
    if (reported_.emplace(report.what, report.assertion).second) report_(report);
  }
}

}  // namespace node
