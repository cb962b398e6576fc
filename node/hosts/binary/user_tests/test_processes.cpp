// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/user_tests/test_processes.h"

#include <stdexcept>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/hosts/binary/packets/packet.h"
#include "node/hosts/binary/user_tests/sdk_assertion.h"
#include "node/protocol/exit_codes.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxMessageBytes = 500;
// A test may put a value into each message. The ones that must hold sometimes are then cut off.
constexpr std::size_t kMaxReportedAssertions = 2000;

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

}  // namespace

void TestProcesses::tell_of_nodes(bool has_host_names) {
  std::vector<std::string> names;
  std::vector<std::string> addresses;
  for (const raft::NodeId member : commands_.members()) {
    names.push_back(has_host_names ? node_name(member) : address_of(member));
    addresses.push_back(address_of(member));
  }
  of_nodes_ = {{"SQUALL_NODES", fmt::format("{}", fmt::join(names, " "))},
               {"SQUALL_ADDRESSES", fmt::format("{}", fmt::join(addresses, " "))}};
}

void TestProcesses::start(const Maintain& order) {
  WatchedProcess::Plan plan;
  try {
    plan = commands_.test(order.command);
  } catch (const std::runtime_error& error) {
    return report_({order.id, TestNews::not_loaded, {}, error.what()});
  }
  const std::filesystem::path file = folder_ / std::to_string(order.id) / "sdk.jsonl";
  files_.open(file);
  Variables& environment = plan.options.environment;
  environment.insert(of_nodes_.begin(), of_nodes_.end());
  environment["ANTITHESIS_SDK_LOCAL_OUTPUT"] = file;
  environment["ANTITHESIS_OUTPUT_DIR"] = file.parent_path();
  plan.options.grace_seconds = 0;  // the host forwards no packets while it waits for the end
  running_.emplace_back(order, file, plan, poller_, bit_);
}

void TestProcesses::read() {
  running_.remove_if([this](Running& one) { return read_from(one); });
}

void TestProcesses::on_answer_of_node() {
  for (Running& one : running_)
    one.has_reached_node = true;
}

void TestProcesses::read_assertions() {
  for (Running& one : running_)
    report_assertions(one.id, one.assertions.new_lines());
}

void TestProcesses::kill_all() {
  running_.clear();
  commands_.site().print(output_.finish());
}

bool TestProcesses::read_from(Running& one) {
  for (const std::string& line : one.process.read().log_lines) {
    if (line.empty()) continue;
    const std::string named = fmt::format("{} #{}: {}", one.name, one.id, line);
    log_(named);
    commands_.site().print(output_.admit(named + '\n'));
  }
  const std::optional<Program::End>& end = one.process.program().end();
  if (!end) return false;
  const AssertionFiles::Contents contents = files_.close(one.assertions.path());
  report_assertions(one.id, contents.lines);
  if (contents.may_be_overwritten) report_({one.id, TestNews::overwritten_assertions});
  const TestNews news = news_of(*end);
  if (news == TestNews::passed) {
    report_({.id = one.id, .what = news, .reached_no_node = !one.has_reached_node});
  } else {
    report_({one.id,
             news,
             {},
             fmt::format("it ended with {}{}", end->text(), one.process.tail().last_lines())});
  }
  return true;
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
    if (reported_.emplace(report.what, report.assertion).second) report_(std::move(report));
  }
}

}  // namespace node
