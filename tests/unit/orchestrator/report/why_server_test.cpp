// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "orchestrator/report/why/why.h"

namespace report::why {
namespace {

using namespace std::chrono_literals;

class WhyServer : public testing::Test {
 protected:
  WhyServer() {
    trace_.election_timeout = 1s;
    for (NodeId node{1}; node.value <= 3; ++node)
      trace_.machines[node] = {.is_up = true, .voters = {{1}, {2}, {3}}};
  }

  void send(std::uint64_t from, std::uint64_t to, const node::WireMessage& message,
            bool arrives = true) {
    for (const bool is_sent : {true, false}) {
      evidence::NodeEvent event;
      event.at = trace_.now + 1ms;
      event.node = {is_sent ? from : to};
      event.detail = evidence::OnWire{is_sent, {is_sent ? to : from}, 0, 0, message};
      if (is_sent || arrives) trace_.add(&event);
    }
  }
  static node::WireMessage append(std::uint64_t after, std::uint64_t commit) {
    return {.type = WireType::append_entries,
            .term = 1,
            .log_index = after,
            .log_term = 1,
            .commit_index = commit,
            .entries = {{1}}};
  }
  static node::WireMessage reply(WireType type, std::uint64_t index, bool success = true) {
    return {.type = type, .term = 1, .log_index = index, .success = success};
  }
  void replicate(std::uint64_t to, std::uint64_t after, std::uint64_t commit) {
    send(1, to, append(after, commit));
    send(to, 1, reply(WireType::append_entries_reply, after + 1));
  }
  evidence::Where call(node::OpKind op, evidence::Operation::Phase phase, std::uint64_t node,
                       const std::string& value) {
    evidence::Operation event;
    event.where = {evidence::Where::kHistory, ++history_lines_};
    event.at = trace_.now + 1ms;
    std::tie(event.op, event.phase, event.node.value, event.value) =
        std::tie(op, phase, node, value);
    trace_.add(&event);
    return event.where;
  }

  static std::string ids_of(const Clues& clues) {
    std::string text;
    for (const Clue& clue : clues)
      text += clue.id + ' ' + name(clue.node) + ';';
    return text;
  }
  std::string clues_after(raft::Duration wait) {
    trace_.now += wait;
    return ids_of(explain_stall({trace_, trace_.groups.at("")}));
  }

  Trace trace_;
  std::uint32_t history_lines_ = 0;
};

TEST_F(WhyServer, a_node_restarts_without_an_entry_that_it_acknowledged) {
  for (const std::uint64_t node : {2U, 3U}) {
    replicate(node, 4, 4);
    trace_.machines[{node}].started = trace_.now;
  }
  send(2, 1, {.type = WireType::pre_vote, .term = 2, .log_index = 5, .log_term = 1});
  send(3, 1, {.type = WireType::pre_vote, .term = 2, .log_index = 4, .log_term = 1});
  EXPECT_EQ(clues_after(1ms), "forgot n3;");
}

TEST_F(WhyServer, a_candidate_wins_its_pre_vote_and_never_asks_for_votes) {
  send(2, 3, {.type = WireType::pre_vote, .term = 1});
  send(3, 2, reply(WireType::pre_vote_reply, 0));
  EXPECT_EQ(clues_after(100ms), "");
  EXPECT_EQ(clues_after(2s), "won_pre_vote n2;");
}

TEST_F(WhyServer, a_denied_candidate_has_won_nothing_and_raises_the_term) {
  for (std::uint64_t term = 1; term <= 4; ++term) {
    send(2, 3, {.type = WireType::request_vote, .term = term});
    send(3, 2, {.type = WireType::request_vote_reply, .term = term, .success = false});
  }
  EXPECT_EQ(clues_after(2s), "votes_missing n2;raises_term n2;");
}

TEST_F(WhyServer, a_candidate_stays_below_the_term_of_its_denials) {
  for (int round = 0; round < 3; ++round) {
    send(2, 3, {.type = WireType::pre_vote, .term = 2});
    send(3, 2, {.type = WireType::pre_vote_reply, .term = 5, .success = false});
    trace_.now += 1s;
  }
  EXPECT_EQ(most_telling(explain_stall({trace_, trace_.groups.at("")}))->id, "ignores_term");
  send(2, 3, {.type = WireType::pre_vote, .term = 6});
  EXPECT_EQ(clues_after(0s), "votes_missing n2;");
}

TEST_F(WhyServer, a_follower_rejects_what_follows_its_own_ack) {
  replicate(2, 0, 0);
  replicate(3, 0, 1);
  replicate(2, 1, 1);
  for (int round = 0; round < 4; ++round) {
    send(1, 3, append(1, 2));
    send(3, 1, reply(WireType::append_entries_reply, 1, false));
  }
  EXPECT_EQ(clues_after(2s), "rejects_match n3;lagging n3;");
}

TEST_F(WhyServer, one_request_is_in_two_entries) {
  using enum evidence::Operation::Phase;
  call(node::OpKind::put, invoke, 1, "c1.7 ");
  const evidence::Where write = call(node::OpKind::put, ok, 1, "c1.7 ");
  for (const std::uint64_t after : {4U, 4U, 6U}) {
    EXPECT_EQ(ids_of(explain_repeated_write(trace_, trace_.groups[""], {write})), "");
    node::WireMessage message = append(after, 4);
    message.entries.front().write = "c1.7";
    send(1, 2, message);
  }
  EXPECT_EQ(ids_of(explain_repeated_write(trace_, trace_.groups.at(""), {write})),
            "repeated_write n1;");
  for (const std::string found : {"", "c1.7 "}) {
    call(node::OpKind::get, invoke, 3, "");
    const evidence::Where read = call(node::OpKind::get, ok, 3, found);
    EXPECT_EQ(ids_of(explain_repeated_write(trace_, trace_.groups.at(""), {write, read})),
              found.empty() ? "" : "repeated_write n1;");
  }
}

TEST_F(WhyServer, only_a_node_that_runs_can_lag) {
  replicate(2, 0, 0);
  replicate(3, 0, 1);
  EXPECT_EQ(clues_after(2s), "");
  replicate(2, 1, 1);
  send(1, 3, append(1, 2), /*arrives=*/false);
  EXPECT_EQ(clues_after(2s), "lagging n3;");
  send(1, 3, append(1, 2));
  EXPECT_EQ(clues_after(2s), "silent n3;lagging n3;");
  trace_.machines[{3}].is_up = false;
  EXPECT_EQ(clues_after(0s), "");
}

TEST_F(WhyServer, a_leader_backs_up_one_entry_a_round) {
  for (std::uint64_t index = 20; index > 10; --index) {
    send(1, 2, append(index, 0));
    send(2, 1, reply(WireType::append_entries_reply, index, false));
  }
  EXPECT_EQ(clues_after(0s), "backtracking n1;");
}

TEST_F(WhyServer, a_leader_does_not_commit_what_a_majority_has) {
  replicate(2, 0, 0);
  EXPECT_EQ(clues_after(2s), "");
  replicate(2, 1, 0);
  EXPECT_EQ(clues_after(0s), "no_commit n1;");
}

TEST_F(WhyServer, a_deposed_leader_answers_for_the_entry_of_its_successor) {
  using enum evidence::Operation::Phase;
  call(node::OpKind::put, invoke, 1, "a");
  send(1, 2, append(4, 4), /*arrives=*/false);
  node::WireMessage rival = append(4, 5);
  rival.term = rival.entries.front().term = 2;
  send(2, 1, rival);
  const evidence::Where write = call(node::OpKind::put, ok, 1, "");
  call(node::OpKind::get, invoke, 2, "");
  const evidence::Where read = call(node::OpKind::get, ok, 2, "");
  const Clues clues = explain_missed_write(trace_, trace_.groups.at(""), {read, write});
  EXPECT_EQ(most_telling(clues)->id, "other_entry");
}

TEST_F(WhyServer, a_snapshot_is_late_only_if_it_ends_before_the_write) {
  using enum evidence::Operation::Phase;
  call(node::OpKind::put, invoke, 1, "a");
  replicate(2, 4, 4);
  const evidence::Where write = call(node::OpKind::put, ok, 1, "");
  for (const std::uint64_t last : {5U, 3U}) {
    send(1, 2, {.type = WireType::install_snapshot, .term = 1, .log_index = last, .log_term = 1});
    call(node::OpKind::get, invoke, 2, "");
    const evidence::Where read = call(node::OpKind::get, ok, 2, "");
    const Clues clues = explain_missed_write(trace_, trace_.groups.at(""), {read, write});
    EXPECT_EQ(most_telling(clues)->id, last == 3 ? "late_snapshot" : "read");
  }
}

TEST_F(WhyServer, a_lost_write_has_its_chain) {
  using enum evidence::Operation::Phase;
  call(node::OpKind::put, invoke, 1, "a");
  replicate(2, 4, 4);
  const evidence::Where write = call(node::OpKind::put, ok, 1, "");
  replicate(2, 5, 5);
  send(3, 2, {.type = WireType::request_vote, .term = 2, .log_index = 4, .log_term = 1});
  send(3, 2, {.type = WireType::heartbeat, .term = 2});
  call(node::OpKind::get, invoke, 3, "");
  const evidence::Where read = call(node::OpKind::get, ok, 3, "");
  EXPECT_EQ(ids_of(explain_missed_write(trace_, trace_.groups.at(""), {read, write})),
            "write n1;commit n1;leader_lacks_write n3;read n3;");
  EXPECT_TRUE(explain_missed_write(trace_, trace_.groups.at(""), {read}).empty());
}

}  // namespace
}  // namespace report::why
