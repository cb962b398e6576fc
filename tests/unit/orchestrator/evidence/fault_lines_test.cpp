// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/run_lines.h"

namespace evidence {
namespace {

using testing::HasSubstr;

std::string written(const FaultEvent::Detail& event) {
  std::string out;
  append_line(out, event, raft::Time(1'500'000), raft::Duration(946'684'800'000'000));
  return out;
}

// Without the fields that all lines begin with. Also reads the line, and expects that the event it
// yields gives the same line again.
std::string line(const FaultEvent::Detail& event) {
  const std::string text = written(event);
  json::JsonRecord record;
  EXPECT_TRUE(record.parse(std::string_view(text).substr(0, text.size() - 1)));
  FaultEvent read;
  const squall::Result<void> decoded = decode(record, read);
  EXPECT_TRUE(decoded) << text << decoded.error();
  EXPECT_EQ(written(read.detail), text);
  const std::string start = R"({"time":"2000-01-01T00:00:01.500000Z","mono_us":1500000,)";
  EXPECT_TRUE(text.starts_with(start) && text.ends_with("}\n"));
  return text.substr(start.size(), text.size() - start.size() - 2);
}

TEST(FaultLines, name_the_run) {
  EXPECT_EQ(
      line(RunStarted{
          "first light", 42, "processes", 5, "./squall run a.yaml", "0a1b", {}, "squall-node"}),
      R"("event":"run_started","format":3,"scenario":"first light","seed":42,)"
      R"("cluster":"processes","nodes":5,)"
      R"("kind":"squall-node","run_again":"./squall run a.yaml","commit":"0a1b")");
  EXPECT_EQ(line(RunStarted{"a", 1, "simulated", 3, "", "", {{"no_crash"}}, ""}),
            R"("event":"run_started","format":3,"scenario":"a","seed":1,"cluster":"simulated",)"
            R"("nodes":3,"kind":"","run_again":"","commit":"","checks":["no_crash"])");
  EXPECT_EQ(line(RunEnded{RunEnded::Reason::time_limit}),
            R"("event":"run_ended","reason":"time_limit")");
  EXPECT_EQ(line(LogsClosed{{{"history.jsonl", 12}, {"nodes/n1.jsonl", 7}}}),
            R"("event":"logs_closed","lines":{"history.jsonl":12,"nodes/n1.jsonl":7})");
}

TEST(FaultLines, follow_each_process) {
  EXPECT_EQ(line(NodeStarted{{2}, 3}), R"("event":"node_started","node":"n2","inc":3)");
  EXPECT_EQ(line(NodeReady{{2}, 3, 99}), R"("event":"node_ready","node":"n2","inc":3,"pid":99)");
  EXPECT_EQ(line(NodeKilled{{2}, 3}), R"("event":"node_killed","node":"n2","inc":3)");
  EXPECT_EQ(line(NodeExited{{2}, 3, true, -1, 9, ""}),
            R"("event":"node_exited","node":"n2","inc":3,"expected":true,"exit_code":-1,)"
            R"("signal":9,"reason":"","identity":"","livelock":false)");
  EXPECT_EQ(line(NodeExited{{2}, 3, false, -1, 9, "", true}),
            R"("event":"node_exited","node":"n2","inc":3,"expected":false,"exit_code":-1,)"
            R"("signal":9,"reason":"","identity":"","livelock":false,"hung":true)");
  EXPECT_EQ(line(NodeExited{.node = {2}, .incarnation = 3, .reason = "", .in_livelock = true}),
            R"("event":"node_exited","node":"n2","inc":3,"expected":false,"exit_code":-1,)"
            R"("signal":0,"reason":"","identity":"","livelock":true)");
}

TEST(FaultLines, follow_the_steps) {
  EXPECT_EQ(line(StepFired{4, "heal"}),
            R"("event":"step","number":4,"text":"heal","moves_leader":false)");
  EXPECT_EQ(line(TargetResolved{4, "leader", {{3}}}),
            R"("event":"target_resolved","number":4,"word":"leader","nodes":["n3"])");
  EXPECT_EQ(line(Expectation{3, 17, "a leader", false, "none", Expectation::About::safety}),
            R"("event":"expectation","number":3,"text":"a leader","met":false,)"
            R"("observed":"none","about":"safety")");
  EXPECT_EQ(line(Expectation{3, 17, "n1 is up", false, "down", Expectation::About::scenario}),
            R"("event":"expectation","number":3,"text":"n1 is up","met":false,)"
            R"("observed":"down","about":"scenario")");
  EXPECT_EQ(line(FaultEnded{"cut"}), R"("event":"fault_ended","id":"cut")");
}

TEST(FaultLines, follow_the_end_of_the_run) {
  EXPECT_EQ(line(Finishing{true}), R"("event":"finishing","converge":true)");
  EXPECT_EQ(line(ProbeCommitted{{9}}), R"("event":"probe","log_index":9)");
  EXPECT_EQ(line(Converged{{9}, 0xabc}),
            R"("event":"converged","log_index":9,"digest":"0000000000000abc")");
  EXPECT_EQ(line(NotConverged{"n3 is down", true}),
            R"("event":"not_converged","observed":"n3 is down","catching_up":true)");
  EXPECT_EQ(line(Stalled{70'000}), R"("event":"stalled","late_us":70000)");
}

TEST(FaultLines, have_the_parameters_of_a_network_fault) {
  proxy::Rule rule{
      "slow",
      {.src = {proxy::Address{1}},
       .selection = {.messages = {proxy::MessageName::append_entries}, .term = 3}},
      proxy::Delay{proxy::Duration(80'000), proxy::Duration(0), proxy::Distribution::uniform}};
  EXPECT_EQ(line(FaultStarted{"slow", "delay", {{1}}, rule, true}),
            R"("event":"fault_started","id":"slow","fault":"delay","targets":["n1"],)"
            R"("may_not_match":true,"src":["n1"],"messages":["append_entries"],"term":3,)"
            R"("latency_us":80000,"jitter_us":0,"distribution":"uniform","correlation":0)");
  rule = {"cut", {.links = {{proxy::Address{1}, proxy::Address{2}}}}, proxy::Partition{}};
  EXPECT_EQ(line(FaultStarted{"cut", "partition", {{1}}, rule}),
            R"("event":"fault_started","id":"cut","fault":"partition","targets":["n1"],)"
            R"("may_not_match":false,"links":[["n1","n2"]],"in_flight":"cut")");
  rule = {"some", {.dst = {proxy::Address{2}}}, proxy::Loss{2.5}};
  EXPECT_EQ(line(FaultStarted{"some", "loss", {{2}}, rule}),
            R"("event":"fault_started","id":"some","fault":"loss","targets":["n2"],)"
            R"("may_not_match":false,"dst":["n2"],"percent":2.5)");
}

TEST(FaultLines, have_the_parameters_of_a_machine_fault) {
  EXPECT_EQ(line(FaultStarted{"killed", "kill", {{1}, {2}}}),
            R"("event":"fault_started","id":"killed","fault":"kill","targets":["n1","n2"])");
  EXPECT_EQ(line(FaultStarted{"f", "pause", {{1}}, {}, false, node::Pause::begun()}),
            R"("event":"fault_started","id":"f","fault":"pause","targets":["n1"])");
  EXPECT_EQ(line(FaultStarted{"f", "slow", {{1}}, {}, false, node::SlowDown{raft::Duration(7)}}),
            R"("event":"fault_started","id":"f","fault":"slow","targets":["n1"],"per_event_us":7)");
  EXPECT_EQ(line(FaultStarted{"f", "clock", {{1}}, {}, false, node::SetClock{2'000'000, {}}}),
            R"("event":"fault_started","id":"f","fault":"clock","targets":["n1"],)"
            R"("rate_ppm":2000000,"jump_us":0)");
}

std::string error_of(std::string_view text) {
  json::JsonRecord record;
  EXPECT_TRUE(record.parse(text)) << text;
  FaultEvent event;
  const squall::Result<void> decoded = decode(record, event);
  return decoded ? "" : decoded.error();
}

TEST(FaultLines, with_an_unknown_word_are_errors) {
  EXPECT_EQ(error_of(R"({"mono_us":1,"event":"node_gone"})"), "event 'node_gone' is unknown");
  EXPECT_EQ(error_of(R"({"mono_us":1,"event":"run_ended","reason":"bored"})"),
            "reason 'bored' is unknown");
  EXPECT_EQ(error_of(R"({"mono_us":1,"event":"fault_started","id":"f","fault":"loss",)"
                     R"("messages":["append_entry"]})"),
            "messages has no type 'append_entry'");
  EXPECT_THAT(error_of(R"({"mono_us":1,"event":"fault_started","id":"f","fault":"partition",)"
                       R"("links":[["n1"]]})"),
              HasSubstr("the destination of a link is neither a node nor the clients"));
}

}  // namespace
}  // namespace evidence
