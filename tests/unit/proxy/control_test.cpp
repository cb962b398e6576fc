// SPDX-License-Identifier: Apache-2.0
#include "proxy/control.h"

#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace proxy {
namespace {

using std::chrono::microseconds;

const Match kSome = {
    .src = {Address{1}},
    .dst = {Address{2}, Address{3}},
    .selection = {.messages = {MessageName::append_entries, MessageName::request_vote_reply},
                  .entries = Selection::Entries::some,
                  .term = 7,
                  .every = 2,
                  .next = 1}};

std::vector<Command> commands() {
  return {
      {1, NodeUp{Address{1}, Incarnation{4}}},
      {1, NodeUp{Address{1}, Incarnation{4}, "n1.4.3f"}},
      {2, NodeDown{Address{5}}},
      {3, AddRule{{"lossy", kSome, Loss{12.5}}}},
      {4,
       AddRule{
           {"slow \"\n", {}, Delay{microseconds(80'000), microseconds(4), Distribution::normal}}}},
      {5,
       AddRule{
           {"cut", {.links = {{Address{1}, Address{2}}, {Address{2}, Address{1}}}}, Partition{}}}},
      {6, RemoveRule{"cut"}},
      {10, Release{"votes", {2, 1}}},
      {11, Release{"votes", {}}},
      {12, AddRule{{"slow link", {}, Bandwidth{1000, 64}}}},
      {13, AddRule{{"votes", {}, Hold{}}}},
      {7, HealAll{}},
      {7, KeepMachineUp{Address{2}}},
      {8, AskTotals{}},
      {~std::uint64_t{0}, Stop{}},
  };
}

std::vector<Report> reports() {
  Outcomes outcomes{
      .sent = {9, 900}, .duplicated = {2, 200}, .delivered = {7, 700}, .in_flight = {1, 100}};
  outcomes.dropped[0] = {2, 200};
  outcomes.dropped[7] = {1, 100};
  Sums sums{.links = {{Address{1}, Address{2}, outcomes}, {Address{2}, Address{1}, outcomes}},
            .types = {{MessageType::pre_vote, MessageKind::reply, outcomes}},
            .rules = {{"cut", 7, 3, 2}},
            .malformed = {1, 2}};
  return {Ready{"ipc:///run/net"}, Done{3}, Totals{4, sums}, Totals{5, {}}, Refused{6, "no node"},
          Refused{{}, "not JSON"}};
}

TEST(Control, commands_survive_encoding) {
  for (const Command& command : commands()) {
    const auto decoded = decode_command(encode(command));
    ASSERT_TRUE(std::holds_alternative<Command>(decoded))
        << encode(command) << std::get<Refused>(decoded).reason;
    EXPECT_EQ(std::get<Command>(decoded), command) << encode(command);
  }
}

TEST(Control, reports_survive_encoding) {
  for (const Report& report : reports()) {
    const auto decoded = decode_report(encode(report));
    ASSERT_TRUE(decoded) << encode(report) << decoded.error();
    EXPECT_EQ(*decoded, report) << encode(report);
  }
}

TEST(Control, decodes_the_documented_example) {
  const auto decoded = decode_command(
      R"({"type":"add_rule","id":3,"rule":{"id":"slow","fault":"delay","src":["n1"],
          "messages":["append_entries"],"latency_us":80000}})");
  ASSERT_TRUE(std::holds_alternative<Command>(decoded));
  const Rule expected = {
      "slow",
      {.src = {Address{1}}, .selection = {.messages = {MessageName::append_entries}}},
      Delay{.latency = microseconds(80'000)}};
  EXPECT_EQ(std::get<Command>(decoded), (Command{3, AddRule{expected}}));
}

Refused refusal(const std::string& text) {
  const auto decoded = decode_command(text);
  if (const auto* refused = std::get_if<Refused>(&decoded)) return *refused;
  ADD_FAILURE() << "accepted: " << text;
  return {};
}

TEST(Control, an_error_names_the_command_and_the_reason) {
  EXPECT_EQ(refusal("").reason, "not JSON");
  EXPECT_EQ(refusal("[1]").reason, "not an object");
  EXPECT_EQ(refusal(R"({"id":4})"), (Refused{4, "'type' is missing"}));
  EXPECT_EQ(refusal(R"({"type":"stop"})"), (Refused{{}, "'id' is missing"}));
  EXPECT_EQ(refusal(R"({"type":"dance","id":4})"), (Refused{4, "no command 'dance'"}));
  EXPECT_EQ(refusal(R"({"type":"stop","id":4,"now":1})"), (Refused{4, "unknown field 'now'"}));
}

TEST(Control, refuses_invalid_values) {
  const auto rule = [](const std::string& fields) {
    return R"({"type":"add_rule","id":4,"rule":{"id":"a",)" + fields + "}}";
  };
  for (const std::string& text : {
           std::string(R"({"type":"stop","id":-1})"),
           std::string(R"({"type":"stop","id":1.5})"),
           std::string(R"({"type":"stop","id":"1"})"),
           std::string(R"({"type":"stop","id":18446744073709551616})"),
           std::string(R"({"type":7,"id":1})"),
           std::string(R"({"type":"node_up","id":1,"node":"n1","incarnation":4294967296})"),
           std::string(R"({"type":"node_up","id":1,"node":1,"incarnation":1})"),
           std::string(R"({"type":"node_down","id":1,"node":"n0"})"),
           std::string(R"({"type":"add_rule","id":1,"rule":[]})"),
           rule(R"("fault":"fire")"),
           rule(R"("fault":"loss")"),
           rule(R"("fault":"loss","percent":"15")"),
           rule(R"("fault":"loss","percent":15,"latency_us":1)"),
           rule(R"("fault":"delay","latency_us":-1)"),
           rule(R"("fault":"delay","latency_us":1e3)"),
           rule(R"("fault":"delay","latency_us":1,"distribution":"cauchy")"),
           rule(R"("fault":"partition","links":[["n1"]])"),
           rule(R"("fault":"partition","links":[["n1","n2","n3"]])"),
           rule(R"("fault":"partition","links":["n1","n2"])"),
           rule(R"("fault":"partition","links":{"n1":"n2"})"),
           rule(R"("fault":"loss","percent":1,"src":"n1")"),
           rule(R"("fault":"loss","percent":1,"messages":["absent_minded"])"),
           rule(R"("fault":"loss","percent":1,"kind":"answer")"),
           rule(R"("fault":"loss","percent":1,"next":-1)"),
           rule(R"("fault":"loss","percent":1,"every":0)"),
           std::string(R"({"type":"release","id":1,"rule":"a","places":[-1]})"),
           std::string(R"({"type":"release","id":1,"rule":"a","places":1})"),
       })
    EXPECT_FALSE(refusal(text).reason.empty()) << text;
}

TEST(Control, decoding_damaged_text_never_throws) {
  std::mt19937 generator(6);
  std::vector<std::string> texts;
  for (const Command& command : commands())
    texts.push_back(encode(command));
  for (const Report& report : reports())
    texts.push_back(encode(report));
  for (int round = 0; round < 20'000; ++round) {
    std::string text = texts[generator() % texts.size()];
    for (std::size_t changes = 1 + generator() % 3; changes > 0; --changes) {
      const std::size_t at = generator() % text.size();
      switch (generator() % 3) {
        case 0:
          text[at] = static_cast<char>(generator());
          break;
        case 1:
          text.erase(at, 1 + generator() % 5);
          break;
        default:
          text.insert(at, texts[generator() % texts.size()].substr(0, 1 + generator() % 9));
      }
      if (text.empty()) text = "x";
    }
    std::ignore = decode_command(text);
    std::ignore = decode_report(text);
  }
}

// Tier: all.
TEST(Control, refuses_deep_and_long_text) {
  EXPECT_EQ(refusal(std::string(kMaxControlMessage + 1, ' ')).reason, "too long");
  EXPECT_EQ(refusal(std::string(1'000'000, '[')).reason, "not JSON");
  EXPECT_EQ(refusal(std::string(1'000'000, '[') + std::string(1'000'000, ']')).reason,
            "not an object");
}

}  // namespace
}  // namespace proxy
