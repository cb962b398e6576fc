// SPDX-License-Identifier: Apache-2.0
// The rules that name a mistake before it has lost any data. Each wrong story has a correct twin.
#include <functional>

#include "tests/unit/orchestrator/checks/wire_story.h"

namespace wire_stories::mistakes {
namespace {

using Phase = evidence::Operation::Phase;
using node::OpKind;

void names(const std::string& rule, const std::function<void(Story&, bool is_wrong)>& tell) {
  for (const bool is_wrong : {false, true}) {
    Story story;
    tell(story, is_wrong);
    EXPECT_EQ(story.broken(), is_wrong ? Ids{rule} : Ids{}) << story.said;
  }
}

WireMessage rejected(Number term) {
  return {.type = append_entries_reply, .term = term, .success = false};
}

// n1 has entries 2 and 3 of term 1 alone. n2 leads term 2, and has committed its entry 2.
void depose_n1(Story& s) {
  s.lose(1, 2, append(1, 1, 1, 1, {{1, "b"}, {1, "c"}}));
  s.call(2, 3, ask(2, 1, 1), vote(2));
  s.call(2, 3, append(2, 1, 1, 1, {{2, "x"}}), ack(2, 2));
}

WireMessage with_write() {
  return append(1, 1, 1, 1, {{.term = 1, .digest = "b", .write = "c1.7"}});
}

TEST(WireMistakes, a_value_names_its_write_within_any_encoding) {
  EXPECT_EQ(node::write_named_in("PUT k1c12.7 "), "c12.7");
  EXPECT_EQ(node::write_named_in("clerk.2___ "), "k.2");
  EXPECT_EQ(node::write_named_in("SET k1 c11.1"), "c11.1");
  EXPECT_EQ(node::write_named_in(R"({"value":"c11.1"})"), "c11.1");
  EXPECT_EQ(node::write_named_in("cas c1.7 c2.3 "), "");
  EXPECT_EQ(node::write_named_in(". 1.5 v1.2.3"), "");
  EXPECT_EQ(node::write_named_in("cas\4c2.3\4c1.7"), "");
}

TEST(WireMistakes, an_fsync_must_cover_a_later_write) {
  names("acknowledged_when_durable.early_ack", [](Story& s, bool is_wrong) {
    s.log(2, evidence::OnWire{false, {1}, 0, 0, append(1, 1, 1, 1, {{1, "b"}}), 7});
    s.sync(2);
    s.log(2, evidence::OnWire{true, {1}, 0, 0, ack(1, 2), {}, is_wrong ? 7 : 8});
  });
}

TEST(WireMistakes, a_heartbeat_binds_a_follower_only_to_the_index_that_it_states) {
  names("acknowledged_when_durable.early_ack", [](Story& s, bool is_wrong) {
    s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    s.pass(1, 2, append(1, 2, 1, 1));
    WireMessage reply{.type = heartbeat_reply, .term = 1, .log_index = 2, .success = true};
    if (!is_wrong) reply.stored_index = 1;
    s.pass(2, 1, reply);
  });
}

TEST(WireMistakes, a_leader_may_announce_what_an_earlier_one_has_committed) {
  for (const bool is_committed : {false, true}) {
    Story s(5);
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    for (const Number voter : {3U, 4U})
      s.call(2, voter, ask(2, 2, 1), vote(2));
    s.lose(2, 3, append(2, 2, 1, 2, {{2, "x"}}));
    if (is_committed) s.log(1, evidence::OnWire{false, {5}, 0, 0, ack(1, 2)});  // read late
    EXPECT_EQ(s.broken(), is_committed ? Ids{} : Ids{"commit_safety.no_quorum"}) << s.said;
  }
}

TEST(WireMistakes, a_follower_may_delete_the_entry_that_fails_the_check) {
  names("conformance.persistent_state", [](Story& s, bool is_wrong) {
    s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}, {1, "c"}}));
    s.sync(2);
    s.lose(2, 1, ack(1, 3));
    s.log(2, evidence::OnWire{false, {3}, 0, 0, append(3, 3, 2, 1)});
    s.lose(2, 3, ask(4, is_wrong ? 1 : 2, 1));
  });
}

TEST(WireMistakes, a_candidate_that_wins_in_time_must_lead) {
  names("conformance.majority_of_votes", [](Story& s, bool is_wrong) {
    for (Number term = 2; term < 12; ++term) {
      s.pass(2, 3, ask(term, 1, 1));
      s.sync(3);
      s.wait(std::chrono::milliseconds(is_wrong ? 0 : 100));
      s.pass(3, 2, vote(term));
      s.wait(std::chrono::milliseconds(300));
    }
  });
}

TEST(WireMistakes, the_reply_to_a_snapshot_matches_at_most_what_was_sent) {
  names("commit_safety.no_quorum", [](Story& s, bool is_wrong) {
    s.call(1, 3, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    s.call(1, 2, {install_snapshot, 1, 2, 1},
           {.type = install_snapshot_reply, .term = 1, .success = true});
    s.lose(1, 3, append(1, 2, 1, is_wrong ? 3 : 2, {{1, "c"}}));
  });
}

TEST(WireMistakes, a_leader_that_restarts_campaigns_above_its_term) {
  names("election_safety.term_fell", [](Story& s, bool is_wrong) {
    s.start(1);
    s.pass(1, 2, ask(is_wrong ? 1 : 2, 1, 1));
  });
}

TEST(WireMistakes, a_pre_vote_may_name_the_present_term) {
  names("election_safety.term_fell", [](Story& s, bool is_wrong) {
    s.pass(2, 3, {pre_vote, is_wrong ? 2U : 1U, 1, 1});
    s.call(2, 3, ask(2, 1, 1), vote(2));
    s.call(2, 3, append(2, 1, 1, 1, {{2, "x"}}), ack(2, 2));
    s.start(2);
    s.pass(2, 3, {pre_vote, 2, 2, 2});
  });
}

TEST(WireMistakes, a_follower_of_a_newer_leader_denies_an_older_candidate) {
  names("election_safety.term_fell", [](Story& s, bool is_wrong) {
    s.call(2, 1, ask(3, 1, 1), vote(3));
    if (!is_wrong) s.pass(1, 3, ask(2, 5, 2));
    s.call(2, 3, append(3, 1, 1, 1), ack(3, 1));
    s.call(1, 3, ask(2, 5, 2), vote(2));
  });
}

TEST(WireMistakes, an_entry_in_place_of_the_previous_one_is_no_match) {
  names("conformance.previous_entry", [](Story& s, bool is_wrong) {
    depose_n1(s);
    s.call(2, 1, append(2, 5, 2, 2), rejected(2));
    s.call(2, 1, append(2, 2, 2, 2, {{2, "y"}}), is_wrong ? ack(2, 3) : rejected(2));
  });
}

TEST(WireMistakes, appends_may_be_read_in_another_order) {
  names("conformance.previous_entry", [](Story& s, bool is_wrong) {
    s.pass(1, 2, append(1, 2, 1, 1, {{1, "c"}}));
    if (!is_wrong) s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    s.sync(2);
    s.pass(2, 1, ack(1, 3));
  });
}

TEST(WireMistakes, a_follower_that_has_seen_a_gap_may_have_fetched_the_entries) {
  names("conformance.previous_entry", [](Story& s, bool is_wrong) {
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    if (!is_wrong) s.call(1, 2, append(1, 3, 1, 1, {{1, "d"}}), rejected(1));
    s.call(1, 2, append(1, 3, 1, 1, {{1, "d"}}), ack(1, 4));
  });
}

TEST(WireMistakes, a_heartbeat_is_checked_if_the_leader_has_its_previous_entry) {
  names("conformance.previous_entry", [](Story& s, bool is_wrong) {
    depose_n1(s);
    s.call(2, 1, is_wrong ? append(2, 2, 2, 2) : append(2, 1, 2, 2), ack(2, is_wrong ? 2 : 1));
  });
}

TEST(WireMistakes, a_match_index_covers_no_stale_tail) {
  names("conformance.match_index", [](Story& s, bool is_wrong) {
    depose_n1(s);
    s.call(2, 1, append(2, 2, 2, 2, {{2, "y"}}), rejected(2));
    WireMessage reply = ack(2, 1);
    if (is_wrong) reply.claimed_index = 3;
    s.call(2, 1, append(2, 1, 1, 1), reply);
  });
}

TEST(WireMistakes, a_late_append_cuts_off_nothing) {
  names("conformance.conflict", [](Story& s, bool is_wrong) {
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}, {1, "c"}}), ack(1, 3));
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    s.pass(2, 3, ask(2, is_wrong ? 2 : 3, 1));
  });
}

TEST(WireMistakes, an_append_of_a_past_term_explains_no_short_log) {
  names("conformance.persistent_state", [](Story& s, bool is_wrong) {
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}, {1, "c"}}), ack(1, 3));
    s.pass(2, 3, ask(2, 3, 1));
    s.call(1, 2, append(1, 1, 1, 1), rejected(2));
    s.pass(2, 3, ask(3, is_wrong ? 2 : 3, 1));
  });
}

TEST(WireMistakes, a_request_without_its_log_says_nothing_about_the_leader) {
  Story s;
  s.call(2, 3, ask(2, 0, 0), vote(2));
  s.call(2, 3, append(2, 1, 1, 1), ack(2, 1));
  EXPECT_EQ(s.broken(), (Ids{"conformance.persistent_state", "conformance.up_to_date"})) << s.said;
}

TEST(WireMistakes, an_old_entry_that_every_voter_has_may_be_committed) {
  names("commit_safety.old_term", [](Story& s, bool is_wrong) {
    s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    s.call(2, 3, ask(2, 2, 1), vote(2));
    s.call(2, 3, append(2, 1, 1, 1, {{1, "b"}}), ack(2, 2));
    if (!is_wrong) s.call(2, 1, append(2, 2, 1, 1), ack(2, 2));
    s.pass(2, 3, append(2, 2, 1, 2));
  });
}

TEST(WireMistakes, a_follower_and_its_leader_are_a_quorum_only_of_three) {
  for (const Number voters : {3U, 5U}) {
    Story s(voters);
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    s.call(2, 3, ask(2, 2, 1), vote(2));
    if (voters == 5) s.call(2, 4, ask(2, 2, 1), vote(2));
    s.lose(2, 3, append(2, 2, 1, 2));
    EXPECT_EQ(s.broken(), voters == 3 ? Ids{} : Ids{"commit_safety.no_quorum"}) << s.said;
    if (voters == 3) {
      EXPECT_EQ(s.states["commit_safety.no_quorum"], "suspended");
      EXPECT_EQ(s.states["commit_safety.old_term"], "suspended");
    }
  }
}

TEST(WireMistakes, a_leader_without_a_quorum_cites_the_reply_that_does_not_count) {
  std::vector<std::size_t> lines;
  for (const bool has_pre_vote : {false, true}) {
    Story s;
    s.lose(2, 3, ask(2, 1, 1));
    if (has_pre_vote) s.pass(3, 2, {.type = pre_vote_reply, .term = 2, .success = true});
    s.lose(2, 3, append(2, 1, 1, 1));
    EXPECT_EQ(s.broken(), Ids{"election_safety.no_quorum"});
    lines.push_back(s.cited);
  }
  EXPECT_EQ(lines[1], lines[0] + 1);
}

TEST(WireMistakes, a_snapshot_covers_only_what_a_quorum_has) {
  names("commit_safety.no_quorum", [](Story& s, bool is_wrong) {
    if (!is_wrong) s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    s.pass(1, 3, {install_snapshot, 1, 2, 1});
  });
}

TEST(WireMistakes, a_write_is_acknowledged_after_it_has_reached_a_quorum) {
  names("commit_safety.early_reply", [](Story& s, bool is_wrong) {
    s.operate(Phase::invoke, OpKind::put, 1, "c1.7 ");
    s.sync(1);
    if (is_wrong) s.operate(Phase::ok, OpKind::put, 1);
    s.call(1, 2, with_write(), ack(1, 2));
    s.operate(Phase::ok, OpKind::put, 1);
  });
}

TEST(WireMistakes, an_append_that_is_rejected_as_stale_leaves_no_copy) {
  names("commit_safety.early_reply", [](Story& s, bool is_wrong) {
    s.operate(Phase::invoke, OpKind::put, 1, "c1.7 ");
    s.sync(1);
    s.pass(2, 1, ack(1, 1));  // answers the story's heartbeat
    // The rejection may be that of a later heartbeat.
    s.pass(1, 2, with_write());
    if (!is_wrong) s.pass(1, 2, append(1, 1, 1, 1));
    s.pass(2, 1, {.type = append_entries_reply, .term = 2, .success = false});
    s.operate(Phase::ok, OpKind::put, 1);
  });
}

TEST(WireMistakes, an_early_reply_is_quoted_with_the_whole_value) {
  Story s;
  s.operate(Phase::invoke, OpKind::put, 1, "abc1.7 ");
  s.operate(Phase::ok, OpKind::put, 1);
  s.call(1, 2, with_write(), ack(1, 2));
  EXPECT_EQ(s.broken(), Ids{"commit_safety.early_reply"});
  EXPECT_NE(s.said.find("abc1.7"), std::string::npos) << s.said;
}

TEST(WireMistakes, a_leader_that_needs_its_own_copy_has_synced_it) {
  names("commit_safety.early_reply", [](Story& s, bool is_wrong) {
    s.operate(Phase::invoke, OpKind::put, 1, "c1.7 ");
    s.call(1, 2, with_write(), ack(1, 2));
    if (!is_wrong) s.pass(1, 3, with_write());
    s.operate(Phase::ok, OpKind::put, 1);
    s.pass(1, 2, append(1, 2, 1, 2));
    s.sync(1);
  });
}

TEST(WireMistakes, a_read_shows_no_value_that_a_quorum_lacks) {
  names("commit_safety.uncommitted_read", [](Story& s, bool is_wrong) {
    s.operate(Phase::invoke, OpKind::put, 1, "c1.7 ");
    is_wrong ? s.lose(1, 2, with_write()) : s.pass(1, 2, with_write());
    s.operate(Phase::ok, OpKind::get, 1, "c1.7 ");
  });
}

}  // namespace
}  // namespace wire_stories::mistakes
