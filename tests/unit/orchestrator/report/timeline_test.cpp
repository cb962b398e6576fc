// SPDX-License-Identifier: Apache-2.0
// The parts of a timeline: the reasons that earlier events give, the layout, and the choice of
// lines.
#include <gmock/gmock.h>

#include "orchestrator/report/logs/filter.h"
#include "orchestrator/report/logs/layout.h"
#include "orchestrator/report/logs/narrator.h"
#include "orchestrator/report/logs/window.h"
#include "orchestrator/report/logs/wire_roles.h"

namespace report {
namespace {

using evidence::FaultEvent;
using evidence::MessageEvent;
using evidence::NetworkEvent;
using evidence::NodeEvent;
using testing::HasSubstr;

constexpr raft::NodeId n1{1};
constexpr raft::NodeId n2{2};
constexpr raft::NodeId n3{3};

NodeEvent node_event(raft::NodeId node, std::int64_t at_us, decltype(NodeEvent::detail) detail,
                     raft::Role role = raft::Role::follower) {
  NodeEvent e;
  e.node = node;
  e.incarnation = 1;
  e.at = raft::Time{at_us};
  e.term = {3};
  e.role = role;
  e.detail = std::move(detail);
  return e;
}

NodeEvent leads(raft::NodeId node, std::int64_t at_us) {
  return node_event(
      node, at_us,
      evidence::RoleChanged{raft::Role::candidate, "votes", {{1}, {3}, {5}}, {17}, {2}, 0},
      raft::Role::leader);
}

FaultEvent fault_event(std::int64_t at_us, FaultEvent::Detail detail) {
  FaultEvent e;
  e.at = raft::Time{at_us};
  e.detail = std::move(detail);
  return e;
}

NetworkEvent lost(raft::NodeId src, raft::NodeId dst, std::int64_t at_us) {
  MessageEvent message;
  message.fate = MessageEvent::Fate::dropped;
  message.src = src;
  message.incarnation = 1;
  message.number = 93;
  message.dst = dst;
  message.type = proxy::MessageType::append_entries;
  message.reason = "partition";
  message.rule = "cut";
  NetworkEvent e;
  e.at = raft::Time{at_us};
  e.name = "dropped";
  e.detail = message;
  return e;
}

class TimelineTest : public testing::Test {
 protected:
  std::string shown(const LogEvent& event, const Layout::Options& options = {}) {
    const std::string text = Layout(options).text_of(event, narrator_.describe(event));
    narrator_.on_event(event);
    return text;
  }
  Narrator narrator_;
};

TEST_F(TimelineTest, shows_time_node_topic_and_text) {
  const NodeEvent first = leads(n3, 5'000'000);
  EXPECT_EQ(shown(&first),
            "    0.000  n3     leader becomes leader of term 3 (votes n1 n3 n5), log up to 17\n");
  NodeEvent second = node_event(n2, 6'234'567, evidence::CommitAdvanced{{4}, {5}, {3}, 0, {}, {}});
  second.incarnation = 2;
  EXPECT_EQ(shown(&second), "    1.235  n2.2   commit commits entry 5\n");
}

TEST_F(TimelineTest, has_the_roles_and_terms_that_only_the_wire_shows) {
  WireRoles roles;
  evidence::RunStarted run;
  run.offered = {"wire"};
  const FaultEvent started = fault_event(0, run);
  roles.on_event(&started);
  std::vector<std::pair<raft::Role, std::uint64_t>> changes;
  const auto send = [&](node::WireType type, std::uint64_t term, std::uint32_t incarnation) {
    NodeEvent event = node_event(n1, 0, evidence::OnWire{true, n2, 0, 0, {type, term}});
    event.incarnation = incarnation;
    if (const NodeEvent* change = roles.on_event(&event).change)
      changes.emplace_back(change->role, change->term.value);
  };
  send(node::WireType::request_vote, 4, 1);
  send(node::WireType::append_entries, 4, 1);
  send(node::WireType::append_entries, 4, 1);
  const NodeEvent printed = node_event(n1, 0, evidence::Printed{"text"});
  EXPECT_TRUE(
      belongs_to(raft::Term{4}, *std::get<const NodeEvent*>(roles.on_event(&printed).event)));
  send(node::WireType::append_entries_reply, 4, 2);
  send(node::WireType::append_entries_reply, 1, 3);
  using enum raft::Role;
  using testing::Pair;
  EXPECT_THAT(changes, testing::ElementsAre(Pair(candidate, 4), Pair(leader, 4), Pair(follower, 4),
                                            Pair(follower, 1)));
}

TEST_F(TimelineTest, a_late_poll_does_not_undo_what_the_wire_has_shown) {
  WireRoles roles;
  evidence::RunStarted run;
  run.offered = {"wire", "terms"};
  const FaultEvent started = fault_event(0, run);
  roles.on_event(&started);
  const auto send = [&](node::WireType type) {
    const NodeEvent event = node_event(n1, 0, evidence::OnWire{true, n2, 0, 0, {type, 3}});
    return roles.on_event(&event).change != nullptr;
  };
  const auto role_after_poll = [&](std::uint64_t term) {
    NodeEvent poll = node_event(n1, 0, evidence::RoleChanged{});
    poll.role = raft::Role::follower;
    poll.term = raft::Term{term};
    poll.has_role = true;
    const WireRoles::Told told = roles.on_event(&poll);
    return told.newer != nullptr ? told.newer->role : poll.role;
  };
  send(node::WireType::request_vote);
  EXPECT_EQ(role_after_poll(3), raft::Role::candidate);
  send(node::WireType::append_entries);
  EXPECT_EQ(role_after_poll(2), raft::Role::leader);
  EXPECT_EQ(role_after_poll(3), raft::Role::follower);  // it may have resigned
  EXPECT_TRUE(send(node::WireType::append_entries));    // so that poll was late too
  NodeEvent resigned =
      node_event(n1, 0, evidence::RoleChanged{raft::Role::leader, "", {}, {}, {}, 0});
  resigned.role = raft::Role::follower;
  resigned.term = raft::Term{3};
  roles.on_event(&resigned);
  EXPECT_FALSE(send(node::WireType::append_entries));  // this time the message is
}

TEST_F(TimelineTest, wraps_long_texts_below_themselves) {
  const NodeEvent event = leads(n3, 0);
  EXPECT_EQ(shown(&event, {.width = 60}),
            "    0.000  n3     leader becomes leader of term 3 (votes n1\n"
            "                         n3 n5), log up to 17\n");
}

TEST_F(TimelineTest, draws_faults_across_the_page) {
  const FaultEvent killed = fault_event(0, evidence::NodeKilled{n3, 1});
  const std::string rule = shown(&killed);
  EXPECT_EQ(rule.size(), 81u);
  EXPECT_EQ(rule.substr(0, 30), "    0.000  ---- n3 killed ----");
}

TEST_F(TimelineTest, gives_each_node_a_column_of_short_words) {
  const Layout::Options columns{.columns = {{1}, {2}, {3}, {4}, {5}}};
  EXPECT_EQ(Layout(columns).heading(),
            "          n1            n2            n3            n4            n5\n");
  const NodeEvent leader = leads(n2, 0);
  EXPECT_EQ(shown(&leader, columns), "    0.000               LEADER t3\n");
  const NodeEvent voted = node_event({5}, 1000, evidence::VoteGranted{n2, {3}, false});
  const std::string last = shown(&voted, columns);
  EXPECT_THAT(last, testing::EndsWith("  vote n2 t3\n"));
  EXPECT_LE(last.size(), 81u);
}

TEST_F(TimelineTest, ends_each_colour_on_its_line) {
  const NodeEvent event = leads(n3, 0);
  std::string text = shown(&event, {.colour = true, .width = 60});
  std::size_t lines = 0;
  for (std::size_t end; (end = text.find('\n')) != std::string::npos; ++lines) {
    EXPECT_TRUE(text.substr(0, end).ends_with(kPlain));
    text.erase(0, end + 1);
  }
  EXPECT_EQ(lines, 2u);
}

TEST_F(TimelineTest, explains_a_timeout_by_the_messages_that_were_lost) {
  evidence::FaultStarted partition{"cut", "partition", {n1}, proxy::Rule{}};
  const FaultEvent cut = fault_event(0, partition);
  shown(&cut);
  for (int i = 1; i <= 4; ++i) {
    const NetworkEvent message = lost(n1, n2, i);
    EXPECT_THAT(shown(&message), HasSubstr("n1     net    append_entries n1.1.93 to n2: LOST, "
                                           "partition 'cut'\n"));
  }
  const NodeEvent timeout = node_event(
      n2, 210'000, evidence::TimedOut{n1, raft::Duration(210'000), raft::Duration(207'000)});
  EXPECT_EQ(
      narrator_.describe(&timeout).text,
      "times out: nothing heard from n1 (leader, term 3) for 210 ms (timeout 207 ms); 4 messages "
      "lost by partition 'cut'");
  const FaultEvent killed = fault_event(300'000, evidence::NodeKilled{n1, 1});
  shown(&killed);
  EXPECT_THAT(narrator_.describe(&timeout).text, testing::EndsWith("; n1 is down"));
}

TEST_F(TimelineTest, shows_how_late_a_delayed_message_arrives) {
  NetworkEvent message = lost(n1, n2, 0);
  auto& detail = std::get<MessageEvent>(message.detail);
  detail.fate = MessageEvent::Fate::delayed;
  detail.latency = raft::Duration(80'000);
  EXPECT_THAT(shown(&message), HasSubstr("to n2: +80 ms, fault 'cut'\n"));
  detail.fate = MessageEvent::Fate::forwarded;
  message.at += detail.latency;
  EXPECT_THAT(shown(&message),
              HasSubstr("n2     net    append_entries n1.1.93 arrives 80 ms late"));
}

TEST_F(TimelineTest, marks_a_return_to_an_earlier_configuration) {
  const auto uses = [this](std::uint64_t entry) {
    const NodeEvent event =
        node_event(n2, 0, evidence::ConfigChanged{{entry}, {{{1}, {2}}, {}, {}}});
    return shown(&event);
  };
  EXPECT_THAT(uses(5), HasSubstr(" uses the configuration of entry 5: voters n1 n2\n"));
  EXPECT_THAT(uses(0), HasSubstr(" again uses the configuration of entry 0: voters n1 n2\n"));
}

TEST(Filter, a_term_has_the_attempts_to_begin_it) {
  const raft::Term next{4};
  EXPECT_FALSE(belongs_to(next, leads(n1, 0)));
  EXPECT_TRUE(belongs_to(next, node_event(n1, 0, evidence::TimedOut{})));
  EXPECT_TRUE(belongs_to(next, node_event(n1, 0, evidence::VoteGranted{n2, next, true})));
  EXPECT_FALSE(belongs_to(next, node_event(n1, 0, evidence::VoteGranted{n2, {3}, false})));
  EXPECT_TRUE(
      belongs_to(next, node_event(n1, 0, evidence::RoleChanged{}, raft::Role::pre_candidate)));
}

TEST(Window, shows_neighbours_once_and_marks_gaps) {
  Window window(2, "...\n");
  std::string text;
  for (int i = 0; i < 20; ++i)
    text += window.add(std::to_string(i) + '\n', i == 3 || i == 5 || i == 15);
  EXPECT_EQ(text, "1\n2\n3\n4\n5\n6\n7\n...\n13\n14\n15\n16\n17\n");
}

}  // namespace
}  // namespace report
