// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/console_log.h"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/report/numbers.h"
#include "orchestrator/text/printable.h"

namespace report {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

scenario::Scenario scenario_with(std::vector<scenario::Step> steps) {
  scenario::Scenario scenario;
  scenario.name = "test";
  scenario.steps = std::move(steps);
  return scenario;
}

run::Expectation expected(std::string text, std::string observed, bool met = true) {
  return {4, 17, std::move(text), met, std::move(observed), run::Expectation::About::time};
}

class ConsoleLogTest : public testing::Test {
 protected:
  // What the console prints for these events, all at the same time.
  std::string printed(const std::vector<run::RunEvent>& events) {
    testing::internal::CaptureStdout();
    for (const run::RunEvent& event : events)
      console_.event(event, raft::Duration(2'345'678), {}, raft::Time(2'345'678));
    console_.clients({}, raft::Duration(2'500'000));
    return testing::internal::GetCapturedStdout();
  }
  void begin(std::vector<scenario::Step> steps) {
    testing::internal::CaptureStdout();
    console_.begin(scenario_with(std::move(steps)), "simulated");
    testing::internal::GetCapturedStdout();
  }
  ConsoleLog console_{{.prose = true, .colour = false, .json = false}};
};

TEST_F(ConsoleLogTest, prints_events_with_their_time) {
  EXPECT_EQ(printed({run::LeaderSeen{{3}, {7}}}), "   2.35  n3 leads term 7\n");
  EXPECT_EQ(printed({run::NodeKilled{{3}, 1}}), "   2.35  n3 killed\n");
  EXPECT_EQ(printed({run::NodeReady{{3}, 2, 99}}), "   2.35  n3 restarted\n");
  EXPECT_EQ(printed({run::NodeReady{{3}, 1, 99}}), "") << "the first start is not reported";
  EXPECT_EQ(printed({run::NodeExited{{3}, 1, false, -1, 6, "assertion failed"}}),
            "   2.35  n3 ended unexpectedly, SIGABRT: assertion failed\n");
}

TEST_F(ConsoleLogTest, puts_equal_effects_on_one_line) {
  EXPECT_EQ(printed({run::NodeKilled{{3}, 1}, run::NodeKilled{{5}, 1}, run::FaultEnded{"a"},
                     run::FaultEnded{"b"}, run::FaultEnded{"c"}}),
            "   2.35  n3 and n5 killed\n"
            "   2.35  'a', 'b' and 'c' healed\n");
}

TEST_F(ConsoleLogTest, prints_a_step_with_its_effect) {
  begin({{scenario::WaitForStep{}, "a leader is elected"},
         {scenario::SleepStep{}, ""},
         {scenario::FaultStep{.fault = scenario::KillFault{}}, "it crashes"},
         {scenario::HealStep{}, "all heal"},
         {scenario::ExpectStep{}, ""}});
  EXPECT_EQ(printed({run::StepFired{1, "wait"}, run::LeaderSeen{{2}, {1}},
                     expected("a stable leader", "n2 leads term 1"), run::StepFired{2, "sleep"},
                     run::StepFired{3, "kill"}, run::NodeKilled{{2}, 1}, run::StepFired{4, "heal"},
                     run::StepFired{5, "expect"}, expected("no leader", "nobody leads")}),
            "   2.35  n2 leads term 1\n"
            "   2.35  a leader is elected\n"
            "   2.35  it crashes: n2 killed\n"
            "   2.35  all heal\n"
            "   2.35  no leader: nobody leads\n");
}

TEST_F(ConsoleLogTest, a_failed_expectation_names_its_step_line_and_observation) {
  const std::string text = printed({expected("a leader within 5s", "no node leads", false)});
  EXPECT_THAT(text, HasSubstr("NOT as expected (step 4, line 17): a leader within 5s"));
  EXPECT_THAT(text, HasSubstr("observed: no\n         node leads"));
}

TEST_F(ConsoleLogTest, stays_within_eighty_columns) {
  run::Expectation expectation;
  expectation.met = true;
  expectation.text.append(50, 'x').append(1, ' ').append(50, 'y');
  for (int i = 0; i < 40; ++i)
    expectation.observed += "n" + std::to_string(i) + " applied 7, ";
  std::istringstream lines(printed({expectation}));
  std::size_t count = 0;
  for (std::string line; std::getline(lines, line); ++count)
    EXPECT_LE(line.size(), 80u) << line;
  EXPECT_GT(count, 5u);
}

TEST_F(ConsoleLogTest, leaves_out_the_middle_of_a_long_run) {
  std::vector<run::RunEvent> events;
  for (std::uint64_t term = 1; term <= 1000; ++term)
    events.emplace_back(run::LeaderSeen{{3}, {term}});
  const std::string first = printed(events);
  EXPECT_THAT(first, HasSubstr("n3 leads term 10\n"));
  testing::internal::CaptureStdout();
  console_.result({}, {});
  const std::string last = testing::internal::GetCapturedStdout();
  EXPECT_THAT(last, HasSubstr(" 976 more events, see"));
  EXPECT_THAT(last, HasSubstr("n3 leads term 1000\n"));
  EXPECT_LT(
      std::count(first.begin(), first.end(), '\n') + std::count(last.begin(), last.end(), '\n'),
      30);
}

TEST_F(ConsoleLogTest, json_lines_equal_those_of_the_evidence) {
  ConsoleLog console({.prose = true, .colour = false, .json = true});
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  console.event(run::FaultEnded{"cut"}, raft::Duration(5), raft::Duration(0),
                raft::Time(1'000'000));
  console.event(run::LeaderSeen{{2}, {1}}, raft::Duration(5), raft::Duration(0), {});
  EXPECT_EQ(testing::internal::GetCapturedStdout(),
            R"({"time":"1970-01-01T00:00:01.000000Z","mono_us":1000000,"event":"fault_ended",)"
            R"("id":"cut"})"
            "\n");
  EXPECT_EQ(testing::internal::GetCapturedStderr(),
            "   0.00  'cut' healed\n   0.00  n2 leads term 1\n");
}

TEST_F(ConsoleLogTest, uses_colours_only_if_asked_to) {
  EXPECT_EQ(console_.coloured(ConsoleLog::Colour::bad, "x"), "x");
  const ConsoleLog colourful({.prose = true, .colour = true, .json = false});
  EXPECT_THAT(colourful.coloured(ConsoleLog::Colour::bad, "x"), StartsWith("\x1b["));
  EXPECT_FALSE(console_style(true, false).colour);
}

TEST_F(ConsoleLogTest, prints_the_totals_of_the_clients_as_progress_every_five_seconds) {
  const auto printed_at = [&](std::int64_t seconds, std::uint64_t ok) {
    testing::internal::CaptureStderr();
    console_.clients({ok, 1, 2}, std::chrono::seconds(seconds));
    return testing::internal::GetCapturedStderr();
  };
  EXPECT_EQ(printed_at(4, 100), "");
  EXPECT_EQ(printed_at(5, 1000),
            "   5.00  clients: 1000 ok (200/s), 1 without effect, 2 unknown\n");
  EXPECT_EQ(printed_at(6, 2000), "");
  EXPECT_EQ(printed_at(10, 1500),
            "  10.00  clients: 1500 ok (100/s), 1 without effect, 2 unknown\n");
}

TEST_F(ConsoleLogTest, names_the_links_and_messages_of_a_fault) {
  constexpr proxy::Address n1{1};
  constexpr proxy::Address n2{2};
  constexpr proxy::Address n3{3};
  run::FaultStarted fault{"cut", "partition", {{2}}, proxy::Rule{}};
  fault.rule->fault = proxy::Partition{};
  fault.rule->match.links = {{n2, n1}, {n1, n2}, {n2, n3}, {n3, n2}};
  EXPECT_EQ(printed({fault}), "   2.35  partition 'cut': n1 n3 <-> n2\n");
  fault.rule->match.links = {{n2, n1}, {n3, n1}};
  EXPECT_EQ(printed({fault}), "   2.35  partition 'cut': n2 n3 -> n1\n");
  fault = {"there", "loss", {}, proxy::Rule{}};
  fault.rule->fault = proxy::Loss{40};
  EXPECT_EQ(printed({fault}), "   2.35  loss 'there': 40% lost\n");
  fault.rule->match = {.src = {n1}, .dst = {n2}};
  fault.rule->match.selection = {.messages = {proxy::MessageName::append_entries}, .next = 1};
  EXPECT_EQ(printed({fault}),
            "   2.35  loss 'there': 40% lost, append_entries, next 1, n1 -> n2\n");
  fault.rule->match = {.src = {n2}};
  fault.rule->fault = proxy::Delay{std::chrono::milliseconds(20), std::chrono::milliseconds(5)};
  EXPECT_EQ(printed({fault}), "   2.35  loss 'there': latency 20ms, jitter 5ms, from n2\n");
  const run::FaultStarted pause{"fault-4", "pause", {{1}, {3}}, {}, false, node::Pause::begun()};
  EXPECT_EQ(printed({pause}), "   2.35  pause 'fault-4': n1 n3\n");
}

TEST(Printable, escapes_everything_that_a_terminal_would_not_show) {
  EXPECT_EQ(printable("plain text, Zürich, 日本"), "plain text, Zürich, 日本");
  EXPECT_EQ(printable("a\x1b[31m\n\tb\x7f"), "a\\x1b[31m\\n\\tb\\x7f");
  EXPECT_EQ(printable("\xc2\x9b \xe2\x80\xae"), "\\u009b \\u202e");
  EXPECT_EQ(printable("\xff \xc0\xaf \xe6"), "\\xff \\xc0\\xaf \\xe6");
  EXPECT_EQ(printable_lines("a\nb\r"), "a\nb\\x0d");
}

TEST(Numbers, have_the_format_of_the_labs) {
  const checks::Numbers numbers{12.44, 5, 10234, 1893321, 812};
  EXPECT_EQ(numbers_line(numbers, checks::Verdict::pass),
            " ... passed --  12.4  5  10234   1893321    812");
  EXPECT_THAT(numbers_line(numbers, checks::Verdict::fail), StartsWith(" ... failed --"));
  EXPECT_THAT(numbers_line(numbers, checks::Verdict::unknown), StartsWith(" ... unknown --"));
}

}  // namespace
}  // namespace report
