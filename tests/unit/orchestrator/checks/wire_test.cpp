// SPDX-License-Identifier: Apache-2.0
// The checks of decoded traffic. Each wrong story has a correct one that differs in one step.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/checks/operations.h"
#include "tests/unit/orchestrator/checks/wire_story.h"

namespace wire_stories {
namespace {

void breaks(const Ids& rules, const std::function<void(Story&, bool is_wrong)>& tell,
            Number voters = 3) {
  for (const bool is_wrong : {false, true}) {
    Story story(voters);
    tell(story, is_wrong);
    EXPECT_EQ(story.broken(), is_wrong ? rules : Ids{}) << story.said;
  }
}

const Ids kEarly{"acknowledged_when_durable.early_ack"};
const Ids kNoQuorum{"commit_safety.no_quorum"};

void acknowledge_at_once(Story& s) {
  s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
  s.pass(2, 1, ack(1, 2));
  s.sync(2);
}

TEST(OnTheWire, a_pass_counts_what_it_has_judged) {
  Story story;
  EXPECT_EQ(story.broken(), Ids{});
  for (const char* count : {"1 leader, 2 votes", "2 acknowledgements", "1 commit"})
    EXPECT_THAT(story.said, testing::HasSubstr(count));
}

TEST(OnTheWire, the_ack_of_a_committed_index_needs_no_sync) {
  for (const Number commit_index : {1U, 2U}) {
    Story s;
    s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    s.sync(2);
    s.pass(2, 1, ack(1, 2));
    s.pass(1, 2, append(1, 2, 1, commit_index));
    s.pass(3, 2, append(2, 1, 1, 1, {{2, "c"}}));
    s.pass(2, 3, ack(2, 2));
    s.sync(2);
    EXPECT_EQ(std::ranges::count(s.broken(), *kEarly.begin()), commit_index == 1 ? 1 : 0);
  }
}

TEST(OnTheWire, a_second_leader_of_a_term_may_have_written_the_entry_itself) {
  for (const bool has_led : {true, false}) {
    Story s;
    if (has_led) s.pass(2, 3, append(1, 1, 1, 1, {{1, "b"}}));
    acknowledge_at_once(s);
    EXPECT_EQ(std::ranges::count(s.broken(), *kEarly.begin()), has_led ? 0 : 1);
  }
}

TEST(OnTheWire, only_the_first_copy_of_an_entry_needs_a_sync) {
  breaks(kEarly, [](Story& s, bool is_wrong) {
    s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    s.sync(is_wrong ? 3 : 2);
    acknowledge_at_once(s);
  });
}

TEST(OnTheWire, neither_a_restart_nor_an_earlier_wipe_replaces_a_sync) {
  breaks(kEarly, [](Story& s, bool is_wrong) {
    s.fault(evidence::NodeKilled{{3}, 1, node::ProcessEnd::wiped});
    s.start(3, true);
    s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    s.start(2);
    if (!is_wrong) s.sync(2);
    acknowledge_at_once(s);
  });
}

TEST(OnTheWire, a_snapshot_covers_only_its_own_entries) {
  breaks(kEarly, [](Story& s, bool is_wrong) {
    s.call(1, 3, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    s.pass(1, 2, {install_snapshot, 1, is_wrong ? 1U : 2U, 1});
    acknowledge_at_once(s);
  });
}

TEST(OnTheWire, undecoded_bytes_suspend_only_their_own_node) {
  breaks(kEarly, [](Story& s, bool is_wrong) {
    s.log(is_wrong ? 3 : 2, evidence::WireTotals{0, 9, true, true, "it is TLS"});
    acknowledge_at_once(s);
  });
}

TEST(OnTheWire, a_kind_is_excused_only_for_what_it_states) {
  const auto broken_under = [](const node::Promises& promises) {
    Story story(3, promises);
    acknowledge_at_once(story);
    return story.broken();
  };
  EXPECT_EQ(broken_under({.survives_power_loss = false}), Ids{});
  EXPECT_EQ(broken_under({.departs_from = {*kEarly.begin()}}), Ids{});
  EXPECT_EQ(broken_under({.departs_from = {"conformance.read_index"}}), kEarly);
}

TEST(OnTheWire, a_vote_needs_a_sync) {
  breaks({"election_safety.vote_not_durable"}, [](Story& s, bool is_wrong) {
    s.pass(2, 3, ask(2, 1, 1));
    s.sync(is_wrong ? 2 : 3);
    s.pass(3, 2, vote(2));
  });
}

TEST(OnTheWire, a_leader_inherits_only_what_a_quorum_had_acknowledged_in_its_earlier_term) {
  for (const bool had_quorum : {true, false}) {
    Story s(5);
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}, {1, "c"}}), ack(1, 3));
    if (had_quorum) s.call(1, 3, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    for (const Number node : {2U, 3U})
      s.call(1, node, ask(2, 3, 1), vote(2));
    s.call(1, 2, append(2, 3, 1, 1), ack(2, 3));
    s.call(1, 3, append(2, 1, 1, 1, {{1, "b"}}), ack(2, 2));
    s.pass(1, 2, append(2, 3, 1, 2));
    EXPECT_EQ(s.broken(), had_quorum ? Ids{} : Ids{"commit_safety.old_term"});
  }
}

TEST(OnTheWire, a_repeated_vote_needs_no_sync_of_its_own) {
  breaks({"election_safety.vote_not_durable"}, [](Story& s, bool is_wrong) {
    s.sync(3);
    if (!is_wrong) s.pass(3, 2, vote(2));
    s.pass(2, 3, ask(2, 1, 1));
    s.pass(3, 2, vote(2));
  });
}

TEST(OnTheWire, a_vote_outlasts_a_restart_but_not_a_wipe) {
  breaks({"election_safety.two_votes"}, [](Story& s, bool is_wrong) {
    s.call(2, 3, ask(2, 1, 1), vote(2));
    s.start(3, !is_wrong);
    s.call(1, 3, ask(2, 1, 1), vote(2));
  });
}

TEST(OnTheWire, a_second_vote_is_harmless_only_for_the_leader_of_its_term) {
  breaks({"election_safety.two_votes"}, [](Story& s, bool is_wrong) {
    s.lose(3, 1, ask(2, 1, 1));
    s.call(2, 1, ask(2, 1, 1), vote(2));
    if (!is_wrong) s.pass(2, 3, append(2, 1, 1, 1));
    s.call(2, 3, ask(2, 1, 1), vote(2));
  });
}

TEST(OnTheWire, a_crash_may_undo_a_vote_for_itself_that_was_never_counted) {
  breaks({"election_safety.two_votes"}, [](Story& s, bool is_wrong) {
    s.lose(3, 1, ask(2, 1, 1));
    if (!is_wrong) s.start(3);
    s.call(2, 3, ask(2, 1, 1), vote(2));
  });
}

TEST(OnTheWire, a_leader_needs_votes_that_have_reached_it) {
  breaks({"election_safety.no_quorum"}, [](Story& s, bool is_wrong) {
    s.pass(2, 3, ask(2, 1, 1));
    s.sync(3);
    is_wrong ? s.lose(3, 2, vote(2)) : s.pass(3, 2, vote(2));
    s.pass(2, 3, append(2, 1, 1, 1));
  });
  Story story;
  story.pass(2, 3, append(1, 1, 1, 1));
  EXPECT_THAT(story.broken(), testing::Contains("election_safety.two_leaders"));
}

TEST(OnTheWire, of_two_leaders_the_one_without_votes_is_blamed_whichever_log_is_read_first) {
  for (const bool is_read_first : {false, true}) {
    Story s;
    const std::chrono::seconds later{1};
    if (is_read_first) {
      s.wait(later);
      s.lose(1, 3, append(2, 1, 1, 1));
      s.wait(-later);
    }
    s.call(2, 3, ask(2, 1, 1), vote(2));
    s.lose(2, 3, append(2, 1, 1, 1));
    if (!is_read_first) s.lose(1, 3, append(2, 1, 1, 1));
    ASSERT_EQ(s.broken(), (Ids{"election_safety.no_quorum", "election_safety.two_leaders"}));
    EXPECT_EQ(s.failures.at(0).broken.at(0).rule, "election_safety.no_quorum");
    EXPECT_EQ(s.failures.at(0).further.at(0).lines.at(0).file, evidence::file_of({1}));
  }
}

TEST(OnTheWire, only_a_later_leader_frees_a_voter_of_what_it_has_acknowledged) {
  breaks(
      {"conformance.up_to_date", "conformance.persistent_state"},
      [](Story& s, bool is_wrong) {
        s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
        s.call(3, 4, ask(2, 1, 1), vote(2));
        s.call(3, 5, ask(2, 1, 1), vote(2));
        if (!is_wrong) s.pass(3, 2, append(2, 1, 1, 1, {{2, "c"}}));
        s.start(2);
        s.call(4, 2, ask(3, 1, 1), vote(3));
        s.lose(2, 1, ask(4, 1, 1));
      },
      5);
}

TEST(OnTheWire, a_leader_keeps_an_entry_for_which_it_has_counted_itself) {
  breaks({"conformance.persistent_state"}, [](Story& s, bool is_wrong) {
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    if (!is_wrong) s.call(1, 3, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    s.pass(1, 2, append(1, 2, 1, 2));
    s.start(1);
    s.lose(1, 2, ask(2, 1, 1));
  });
}

TEST(OnTheWire, an_index_and_a_term_have_one_content) {
  breaks({"log_matching.logs_differ"}, [](Story& s, bool is_wrong) {
    s.pass(1, 2, append(1, 0, 0, 1, {{1, is_wrong ? "x" : "a"}}));
  });
}

TEST(OnTheWire, a_leader_keeps_what_was_committed) {
  breaks({"leader_completeness.missing_entry"}, [](Story& s, bool is_wrong) {
    s.call(2, 3, ask(2, 1, 1), vote(2));
    s.pass(2, 3, is_wrong ? append(2, 0, 0, 0, {{2, "x"}}) : append(2, 1, 1, 0, {{2, "x"}}));
  });
}

TEST(OnTheWire, a_heartbeat_may_guess_the_term_of_a_compacted_entry) {
  breaks({"leader_completeness.missing_entry"}, [](Story& s, bool is_wrong) {
    s.call(2, 3, ask(2, 1, 1), vote(2));
    s.pass(2, 1, is_wrong ? append(2, 1, 2, 0, {{2, "x"}}) : append(2, 1, 2, 1));
  });
}

TEST(OnTheWire, only_voters_count_for_a_commit) {
  breaks(kNoQuorum, [](Story& s, bool is_wrong) {
    const WireEntry joins{1, "b", is_wrong ? WireChange::keep : WireChange::add, {{4}}};
    s.call(1, 2, append(1, 1, 1, 1, {joins}), ack(1, 2));
    s.call(1, 4, append(1, 2, 1, 2, {{1, "c"}}), ack(1, 3));
    if (!is_wrong) s.call(1, 3, append(1, 1, 1, 2, {joins, {1, "c"}}), ack(1, 3));
    s.pass(1, 4, append(1, 3, 1, 3));
  });
}

void commit_third_entry(Story& s, bool is_alone) {
  s.lose(1, 3, append(1, 2, 1, 2, {{1, "c"}}));
  if (!is_alone) s.call(1, 2, append(1, 2, 1, 2, {{1, "c"}}), ack(1, 3));
  s.pass(1, 2, append(1, 3, 1, 3));
}

TEST(OnTheWire, quorums_are_judged_without_a_driver) {
  for (const bool is_wrong : {false, true}) {
    Story story(3, {}, false);
    story.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    commit_third_entry(story, is_wrong);
    EXPECT_EQ(story.broken(), is_wrong ? kNoQuorum : Ids{});
  }
}

TEST(OnTheWire, a_refused_change_leaves_the_quorum_as_it_was) {
  for (const WireEntry& refused : {WireEntry{1, "b", WireChange::remove, {}, "stranger"},
                                   WireEntry{1, "b", WireChange::add, {{4}}, "stranger"}}) {
    breaks(kNoQuorum, [&](Story& s, bool is_wrong) {
      for (Number node = 1; node <= 3; ++node)
        s.lose(node, node % 3 + 1,
               {.type = heartbeat_reply, .term = 1, .sender_id = std::to_string(node)});
      s.call(1, 2, append(1, 1, 1, 1, {refused}), ack(1, 2));
      commit_third_entry(s, is_wrong);
    });
  }
}

TEST(OnTheWire, the_ledger_tells_judged_rules_from_suspended_and_idle_ones) {
  Story story;
  story.pass(1, 2, append(1, 1, 1, 1, {{1, ""}}));
  EXPECT_EQ(story.broken(), Ids{});
  EXPECT_EQ(story.states.at("commit_safety.no_quorum"), "judged");
  EXPECT_EQ(story.states.at("log_matching.logs_differ"), "suspended");
  EXPECT_EQ(story.states.at("configuration_changes.too_early"), "not_applicable");
}

TEST(OnTheWire, half_of_the_voters_suffice_only_beside_a_change) {
  breaks(
      kNoQuorum,
      [](Story& s, bool is_wrong) {
        s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
        s.pass(1, 2, append(1, 2, 1, 2));
        if (!is_wrong)
          s.pass(1, 2, append(1, 2, 1, 2, {{1, "c", WireChange::set, {{1}, {2}, {3}}}}));
      },
      4);
}

TEST(OnTheWire, half_of_the_voters_never_suffice_where_a_change_waits_for_its_commit) {
  breaks(
      kNoQuorum,
      [](Story& s, bool is_wrong) {
        const WireEntry leaves{1, "b", WireChange::remove, {{4}}};
        s.call(1, 2, append(1, 1, 1, 1, {leaves}), ack(1, 2));
        s.call(1, is_wrong ? 3 : 2, append(1, 2, 1, 2, {{1, "c"}}), ack(1, 3));
        s.pass(1, 3, append(1, 3, 1, 3));
      },
      2);
}

TEST(OnTheWire, a_reply_without_its_index_proves_nothing) {
  breaks(kNoQuorum, [](Story& s, bool is_wrong) {
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}),
           {.type = append_entries_reply, .term = 1, .success = !is_wrong});
    s.pass(1, 2, append(1, 2, 1, 2));
  });
}

TEST(OnTheWire, an_old_entry_is_committed_only_with_a_new_one) {
  breaks({"commit_safety.old_term"}, [](Story& s, bool is_wrong) {
    s.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    s.call(2, 3, ask(2, 2, 1), vote(2));
    s.call(2, 3, append(2, 1, 1, 1, {{1, "b"}, {2, "c"}}), ack(2, is_wrong ? 2 : 3));
    s.pass(2, 3, append(2, 2, 1, 2));
  });
}

TEST(OnTheWire, a_change_waits_for_the_one_before_it) {
  breaks({"configuration_changes.too_early"}, [](Story& s, bool is_wrong) {
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b", WireChange::add, {{4}}}}), ack(1, 2));
    s.pass(1, 2, append(1, 2, 1, is_wrong ? 1 : 2, {{1, "c", WireChange::add, {{5}}}}));
  });
}

TEST(OnTheWire, a_change_waits_for_a_commit_in_its_term) {
  breaks({"configuration_changes.too_early"}, [](Story& s, bool is_wrong) {
    s.call(2, 3, ask(2, 1, 1), vote(2));
    if (!is_wrong) s.call(2, 3, append(2, 1, 1, 1, {{2, "b"}}), ack(2, 2));
    s.pass(2, 3, append(2, 1, 1, 1, {{2, "b"}, {2, "c", WireChange::set, {{2}, {3}}}}));
  });
}

TEST(OnTheWire, the_ledger_names_an_add_to_a_group_of_unknown_voters) {
  Story story;
  WireMessage add = append(1, 1, 1, 1, {{1, "b", WireChange::add, {{3}}}});
  add.group = "orders";
  story.pass(1, 2, add);
  EXPECT_EQ(story.broken(), Ids{});
  EXPECT_EQ(story.states.at("configuration_changes.too_early"), "suspended");
}

TEST(OnTheWire, a_read_index_needs_a_quorum) {
  breaks({"conformance.read_index"}, [](Story& s, bool is_wrong) {
    s.pass(2, 1, of_read(read_index, 0));
    s.call(1, is_wrong ? 4 : 3, of_read(heartbeat, 1), of_read(heartbeat_reply, 1));
    s.pass(1, 2, of_read(read_index_reply, 1, 1));
  });
}

TEST(OnTheWire, a_read_index_needs_the_first_commit_of_its_term) {
  breaks({"conformance.read_own_term"}, [](Story& s, bool is_wrong) {
    s.call(2, 3, ask(2, 1, 1), vote(2));
    if (!is_wrong) s.call(2, 3, append(2, 1, 1, 1, {{2, "b"}}), ack(2, 2));
    s.pass(2, 3, of_read(heartbeat, 2));
  });
}

TEST(OnTheWire, a_soak_blames_the_port_only_if_no_run_had_traffic) {
  const checks::WireCoverage silent{.problem = "silent"};
  const checks::WireCoverage decoded{.messages = 5, .decoded = 100};
  const checks::WireCoverage encrypted{.undecoded = 100, .problem = "encrypted"};
  const auto problem_of = [](std::initializer_list<checks::WireCoverage> runs) {
    checks::WireCoverage all;
    for (const checks::WireCoverage& run : runs)
      all.add(run);
    return all.problem;
  };
  EXPECT_EQ(problem_of({silent, silent}), "silent");
  EXPECT_EQ(problem_of({silent, decoded, silent}), "");
  EXPECT_EQ(problem_of({silent, encrypted, decoded}), "encrypted");
}

WireMessage in(const std::string& group, WireMessage message) {
  message.group = group;
  if (message.is_append()) message.voters = {{1}, {2}, {3}};
  return message;
}

TEST(WireGroups, each_has_its_own_votes) {
  for (const char* second : {"a", "b"}) {
    Story story;
    story.call(1, 3, in("a", ask(1, 0, 0)), in("a", vote(1)));
    story.call(2, 3, in(second, ask(1, 0, 0)), in(second, vote(1)));
    EXPECT_EQ(story.broken(), *second == 'a' ? Ids{"election_safety.two_votes"} : Ids{});
  }
}

TEST(WireGroups, a_forgotten_one_is_not_accused_and_a_new_one_is_judged) {
  for (const bool is_new : {false, true}) {
    Story story;
    for (std::size_t i = 0; i < 2 * replay::wire::WireState::kMaxGroups; ++i)
      story.call(1 + i % 2, 3, in(std::to_string(i), ask(1, 0, 0)), in(std::to_string(i), vote(1)));
    if (is_new) story.lose(1, 2, in("new", ask(1, 0, 0)));
    story.pass(1, 2, in(is_new ? "new" : "0", append(1, 0, 0, 0, {{1, "a"}})));
    EXPECT_EQ(story.broken(), is_new ? Ids{"election_safety.no_quorum"} : Ids{});
  }
}

TEST(WireGroups, a_node_that_is_removed_at_once_does_not_help_to_commit_that) {
  for (const Number helper : {2U, 3U}) {
    Story story;
    story.call(1, helper, append(1, 1, 1, 1, {{1, "b", WireChange::remove, {{3}}, "", true}}),
               ack(1, 2));
    story.pass(1, helper, append(1, 2, 1, 2));
    EXPECT_EQ(story.broken(), helper == 3 ? Ids{"commit_safety.no_quorum"} : Ids{});
  }
}

TEST(WireGroups, a_rejection_may_show_an_erased_log) {
  for (const Number last : {0U, 1U}) {
    Story story;
    story.call(2, 1, ask(2, 1, 1), vote(2));
    story.call(2, 3, append(2, 2, 2, 1),
               {.type = append_entries_reply,
                .term = 2,
                .log_index = last,
                .log_term = last,
                .success = false,
                .ends_log = true});
    EXPECT_EQ(story.broken(), last == 0 ? Ids{"conformance.persistent_state"} : Ids{});
  }
}

TEST(WireGroups, a_candidate_accepts_no_new_entry_of_the_term_that_it_has_left) {
  for (const bool came_before : {false, true}) {
    Story story;
    if (came_before) story.pass(1, 2, append(1, 1, 1, 1, {{1, "b"}}));
    story.lose(2, 3, ask(2, came_before ? 2 : 1, 1));
    story.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    EXPECT_EQ(story.broken(), came_before ? Ids{} : Ids{"election_safety.term_fell"});
  }
}

}  // namespace
}  // namespace wire_stories
