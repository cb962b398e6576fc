// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/sentence.h"

#include <gmock/gmock.h>

#include "orchestrator/evidence/reader.h"
#include "tests/unit/orchestrator/checks/run_folder.h"

namespace report {
namespace {

using evidence::NodeEvent;

NodeEvent event(unsigned node, std::int64_t at_us, decltype(NodeEvent::detail) detail,
                raft::Role role = raft::Role::follower) {
  NodeEvent e;
  e.node = {node};
  e.at = raft::Time{at_us};
  e.term = {3};
  e.role = role;
  e.name = "role_changed";
  e.detail = std::move(detail);
  return e;
}

TEST(Sentence, gives_the_reason_for_a_refusal) {
  NodeContext context;
  context.on_event(event(2, 0, evidence::Recovered{{}, {{17}, {3}, 0}, {}, 0, 0}));
  const auto text = [&](decltype(NodeEvent::detail) detail, const evidence::Cause& cause) {
    NodeEvent e = event(2, 0, std::move(detail));
    e.cause = cause;
    e.before = evidence::Before{{3}, {3}};
    return sentence(e, context);
  };
  const evidence::MessageCause asks{{1}, 1, 9, evidence::RequestVote{{3}, {12}, {2}, false, false}};
  EXPECT_EQ(
      text(evidence::VoteDenied{{1}, {3}, false, "log_behind"}, asks),
      "denies its vote to n1 for term 3: its log ends with entry 17 of term 3, n1's with entry "
      "12 of term 2");
  EXPECT_EQ(text(evidence::VoteDenied{{1}, {3}, false, "voted_for_other"}, asks),
            "denies its vote to n1 for term 3: it has voted for n3");
  EXPECT_EQ(text(evidence::VoteDenied{{1}, {2}, false, "old_term"}, asks),
            "denies its vote to n1 for term 2: it is in term 3");
  const evidence::MessageCause sends{{1}, 1, 9, evidence::AppendEntries{{3}, {20}, {2}, 1, {5}}};
  EXPECT_EQ(text(evidence::AppendRejected{{1}, {3}, {20}, "log_too_short"}, sends),
            "rejects n1's entries after 20: its log ends with entry 17 of term 3");
  EXPECT_EQ(text(evidence::AppendRejected{{1}, {3}, {16}, "term_mismatch"}, sends),
            "rejects n1's entries after 16: its entry 16 is not of term 2");
  NodeEvent heartbeat = event(2, 0, evidence::CommitAdvanced{});
  heartbeat.cause = sends;
  context.on_event(heartbeat);
  EXPECT_EQ(
      text(evidence::VoteDenied{{3}, {4}, true, "leader_alive"}, asks),
      "denies its pre-vote to n3 for term 4: it heard from n1, the leader, within an election "
      "timeout");
}

TEST(Sentence, says_how_long_a_leader_was_silent) {
  const auto text = [](raft::Role role, raft::NodeId leader) {
    return sentence(event(
        2, 0, evidence::TimedOut{leader, raft::Duration(210'400), raft::Duration(207'000)}, role));
  };
  EXPECT_EQ(text(raft::Role::follower, {1}),
            "times out: nothing heard from n1 (leader, term 3) for 210 ms (timeout 207 ms)");
  EXPECT_EQ(text(raft::Role::follower, {}),
            "times out: no leader heard for 210 ms (timeout 207 ms)");
  EXPECT_EQ(text(raft::Role::candidate, {}),
            "times out: no quorum of votes for 210 ms (timeout 207 ms)");
  EXPECT_EQ(sentence(event(2, 0, evidence::TimedOut{})), "times out");
}

TEST(Sentence, describes_votes_entries_and_stalls) {
  const auto text = [](decltype(NodeEvent::detail) detail) {
    return sentence(event(2, 0, std::move(detail)));
  };
  EXPECT_EQ(text(evidence::VoteGranted{{2}, {3}, false}), "votes for itself in term 3");
  EXPECT_EQ(text(evidence::VoteDenied{{1}, {4}, false, "log_behind"}),
            "denies its vote to n1 for term 4: log behind");
  EXPECT_EQ(text(evidence::EntriesAppended{{{{5}, {3}, 0}, {{6}, {3}, 0}}}),
            "appends entries 5 to 6 of term 3");
  EXPECT_EQ(text(evidence::LogTruncated{{5}, {5}}), "truncates entry 5");
  EXPECT_EQ(text(evidence::Recovered{{}, {{7}, {2}, 0}, {}, 0, 12}),
            "recovers term 3, no vote, log up to 7, 12 torn bytes");
  evidence::Applied applied;
  applied.entries.push_back({{{7}, {3}, 0}, "c1", 9, evidence::Effect::effective, ""});
  EXPECT_EQ(text(applied), "applies entry 7: c1/9");
  EXPECT_EQ(text(evidence::Stalled{61'000}), "woke up 61 ms late");
}

TEST(Sentence, describes_roles_and_pre_votes) {
  const auto changes = [](raft::Role role, const char* reason, std::vector<raft::NodeId> votes) {
    return sentence(event(
        2, 0,
        evidence::RoleChanged{raft::Role::pre_candidate, reason, std::move(votes), {17}, {2}, 0},
        role));
  };
  EXPECT_EQ(changes(raft::Role::pre_candidate, "election_timeout", {}),
            "asks for pre-votes for term 4, log up to 17");
  EXPECT_EQ(changes(raft::Role::candidate, "votes", {{2}, {3}}),
            "becomes candidate for term 3 (pre-votes n2 n3), log up to 17");
  EXPECT_EQ(changes(raft::Role::candidate, "election_timeout", {}),
            "becomes candidate for term 3, log up to 17");
  EXPECT_EQ(changes(raft::Role::candidate, "transfer", {}),
            "becomes candidate for term 3 (leadership transfer), log up to 17");
  EXPECT_EQ(changes(raft::Role::follower, "current_leader", {}),
            "becomes follower in term 3, was pre-candidate: current leader");
  EXPECT_EQ(sentence(event(2, 0, evidence::VoteGranted{{1}, {4}, true})),
            "grants its pre-vote to n1 for term 4");
  EXPECT_EQ(sentence(event(2, 0, evidence::VoteDenied{{1}, {4}, true, "leader_alive"})),
            "denies its pre-vote to n1 for term 4: leader alive");
}

TEST(Sentence, describes_configurations_and_transfers) {
  using Phase = evidence::Transfer::Phase;
  const auto text = [](decltype(NodeEvent::detail) detail) {
    return sentence(event(2, 0, std::move(detail)));
  };
  EXPECT_EQ(text(evidence::ConfigChanged{{9}, {{{1}, {2}, {4}}, {{1}, {2}, {3}}, {{5}}}}),
            "uses the configuration of entry 9: voters n1 n2 n4, old voters n1 n2 n3, learners n5");
  EXPECT_EQ(text(evidence::ConfigChanged{{0}, {{{1}, {2}}, {}, {}}}),
            "uses the configuration of entry 0: voters n1 n2");
  EXPECT_EQ(text(evidence::Transfer{Phase::started, {3}}),
            "starts to transfer leadership to n3, accepts no proposals");
  EXPECT_EQ(text(evidence::Transfer{Phase::sent_timeout_now, {3}}), "sends TimeoutNow to n3");
  EXPECT_EQ(text(evidence::Transfer{Phase::deadline_passed, {3}}),
            "gives up the transfer to n3: deadline passed");
}

TEST(Sentence, describes_snapshots_and_reads) {
  const auto text = [](decltype(NodeEvent::detail) detail) {
    return sentence(event(2, 0, std::move(detail)));
  };
  EXPECT_EQ(text(evidence::Recovered{{1}, {{7}, {2}, 0}, {{5}, {1}, 0}, 0, 0}),
            "recovers term 3, vote for n1, log up to 7, snapshot up to 5");
  EXPECT_EQ(text(evidence::SnapshotTaken{{{5000}, {2}, 0}, 0, 123'456}),
            "takes a snapshot up to 5000, 123,456 bytes");
  EXPECT_EQ(text(evidence::SnapshotInstalled{{1}, {{5000}, {2}, 0}}),
            "replaces its log by n1's snapshot up to 5000");
  EXPECT_EQ(text(evidence::Restored{{5000}, 0, 0}),
            "restores its state from the snapshot up to 5000");
  EXPECT_EQ(text(evidence::ReadServed{"c1", 7, "k1", {16}, {17}, 0}),
            "serves read c1/7 of \"k1\" at index 17");
}

TEST(Sentence, exists_for_every_event_of_a_run) {
  checks::RunFolder run;
  tell_healthy_run(run);
  const checks::Members members{{"n1", "n2", "n3"}, {}, {"n4"}};
  run.node(1).append({15}).configure(5, members).persist().commit(5).apply({"configuration"});
  run.node(1).take_snapshot(5).serve("c1/2", "k1", 5).start();
  run.node(1).line("transfer", "\"phase\":\"started\",\"target\":\"n2\"");
  run.node(3).pre_vote("n1", 2).install(5, 1, 15).configure(5, members).persist().restore();
  struct Reader final : evidence::Observer {
    void on_node(const NodeEvent& e) override { EXPECT_NE(sentence(e), ""); }
    void on_fault(const evidence::FaultEvent& e) override { EXPECT_NE(sentence(e), ""); }
    void on_operation(const evidence::Operation& e) override { EXPECT_NE(sentence(e), ""); }
  } reader;
  evidence::RunReader events(run.write());
  events.read(reader);
  EXPECT_TRUE(events.damage().found.empty());
}

}  // namespace
}  // namespace report
