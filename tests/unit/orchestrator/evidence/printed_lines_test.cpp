// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/printed_lines.h"

#include <gtest/gtest.h>

#include "orchestrator/evidence/fields.h"
#include "orchestrator/evidence/format_2.h"

namespace evidence {
namespace {

using node::LineFacts;
using node::LineType;

Printed printed_line(const std::string& fields) {
  const std::string text = '{' + fields + '}';
  json::JsonRecord record;
  EXPECT_TRUE(record.parse(text)) << text;
  Fields line(record.root());
  Printed printed = read_printed(line);
  EXPECT_TRUE(line.result()) << text;
  NodeEvent event;
  event.detail = std::move(printed);
  upgrade(record.root(), event);
  return std::get<Printed>(event.detail);
}

LineFacts facts_without_type(const std::string& text) {
  return printed_line(R"("text":")" + text + '"').facts;
}

TEST(PrintedLines, have_their_facts_in_fields) {
  const Printed call = printed_line(R"("text":"","facts":{"type":"trace_call","subject":"c3/17",)"
                                    R"("detail":"calls","peer":"n2","number":7},"fills_log":true)");
  EXPECT_EQ(call.facts, (LineFacts{LineType::trace_call, "c3/17", "calls", {2}, 7}));
  EXPECT_TRUE(call.is_last);
}

TEST(PrintedLines, are_output_whatever_their_text_says) {
  for (const std::string text :
       {"squall: livelock: x", "squall: connections reset: 2", "driver: status failed with code 1",
        "c3/17: calls n2: Get", "x (the log has no further stderr or messages of this process)"}) {
    const Printed printed = printed_line(R"("facts":{"type":"output"},"text":")" + text + '"');
    EXPECT_EQ(printed.facts, LineFacts{}) << text;
    EXPECT_FALSE(printed.is_last) << text;
  }
}

TEST(PrintedLines, of_old_runs_have_the_facts_of_their_text) {
  const std::vector<std::pair<std::string, LineFacts>> cases{
      {"became leader: term 2", {}},
      {"squall: livelock: n1 loops", {.type = LineType::livelock, .detail = "n1 loops"}},
      {"squall: connections reset: 12", {.type = LineType::connections_reset, .number = 12}},
      {"squall: stuck: on a lock", {.type = LineType::stuck, .detail = "on a lock"}},
      {"squall: no longer stuck", {.type = LineType::stuck}},
      {"squall: note: late", {.type = LineType::note, .detail = "late"}},
      {"squall: etcd ended with exit code 1", {.type = LineType::remark}},
      {"driver: Traceback", {.type = LineType::driver_output}},
      {"driver: write of a/b (c1/7) failed with code 11: no leader",
       {.type = LineType::driver_error, .subject = "c1", .detail = "no leader"}},
      {"driver: status failed with code 13", {.type = LineType::driver_error, .detail = "code 13"}},
      {"driver: further errors in this second: 3", {.type = LineType::driver_errors_omitted}},
      {"c3/17: n2 returns OK", {LineType::trace, "c3/17", "n2 returns OK"}},
      {"c3/17: calls n2: Get", {LineType::trace_call, "c3/17", "calls n2: Get", {2}}},
      {"c3/17: Start returns index 7 in term 2",
       {LineType::trace_start, "c3/17", "Start returns index 7 in term 2", {}, 7}},
      {"c3/17: applyCh delivers it", {LineType::trace_delivery, "c3/17", "applyCh delivers it"}},
      {"c3/17: the clerk's Get", {LineType::trace_return, "c3/17", "the clerk's Get"}},
      {"Raft delivers index 3 after index 4", {.type = LineType::repeated_delivery}}};
  for (const auto& [text, facts] : cases)
    EXPECT_EQ(facts_without_type(text), facts) << text;
  EXPECT_TRUE(
      printed_line(
          R"json("text":"x (the log has no further stderr or messages of this process)")json")
          .is_last);
}

TEST(OldExits, get_an_identity_without_the_words_of_the_host) {
  const auto identity_of = [](const std::string& reason) {
    json::JsonRecord record;
    EXPECT_TRUE(record.parse("{}"));
    FaultEvent event{{}, {}, {}, NodeExited{.node = {1}, .exit_code = 1, .reason = reason}};
    upgrade(record.root(), event);
    return std::get<NodeExited>(event.detail).identity;
  };
  EXPECT_EQ(identity_of("the server ended with exit code 2 before it was ready: panic: a hole; "
                        "before that: a | b"),
            "panic: a hole");
  EXPECT_EQ(identity_of("the program ended with signal 11 (Segmentation fault): hello"),
            "signal 11");
}

}  // namespace
}  // namespace evidence
