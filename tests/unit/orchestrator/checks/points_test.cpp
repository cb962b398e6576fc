// SPDX-License-Identifier: Apache-2.0
// The coverage points in decoded traffic. Each story has a twin in which another rule decides, or
// in which the server makes the mistake.
#include <functional>

#include "tests/unit/orchestrator/checks/wire_story.h"

namespace wire_stories {
namespace {

using checks::Point;

WireMessage denial(Number term, node::WireType type = request_vote_reply) {
  return {.type = type, .term = term, .success = false};
}
WireMessage rejection(Number term) {
  return denial(term, append_entries_reply);
}

void reaches(Point point, const std::function<void(Story&, bool decides)>& tell,
             Number voters = 3) {
  for (const bool decides : {true, false}) {
    Story story(voters);
    tell(story, decides);
    EXPECT_EQ(story.reached(point) > 0, decides);
  }
}

// n2 leads term 2, and n3 has its entry 2.
void elect_n2(Story& s) {
  s.call(2, 3, ask(2, 1, 1), vote(2));
  s.call(2, 3, append(2, 1, 1, 1, {{2, "b"}}), ack(2, 2));
}

TEST(Points, a_voter_that_keeps_its_term_may_have_ignored_the_candidate) {
  reaches(Point::log_older_term, [](Story& s, bool decides) {
    elect_n2(s);
    s.call(1, 3, ask(3, 1, 1), denial(decides ? 3 : 2));
  });
}

TEST(Points, only_the_first_message_of_a_burst_meets_the_old_state) {
  reaches(checks::find_point("install_snapshot.leader_newer").value(), [](Story& s, bool is_first) {
    elect_n2(s);
    if (!is_first) s.pass(1, 2, append(3, 2, 2, 1, {}));
    s.pass(1, 2, {install_snapshot, 3, 9, 3});
  });
}

TEST(Points, an_acknowledgement_has_the_cell_of_its_term) {
  reaches(checks::find_point("append_entries_reply.leader_older").value(),
          [](Story& s, bool is_late) {
            elect_n2(s);
            s.pass(1, 2, ack(is_late ? 1 : 2, 1));
          });
}

TEST(Points, a_denied_pre_vote_counts_only_without_a_lease) {
  reaches(Point::log_older_term, [](Story& s, bool decides) {
    elect_n2(s);
    if (decides) s.start(3);
    s.call(1, 3, {pre_vote, 3, 1, 1}, denial(2, pre_vote_reply));
  });
}

TEST(Points, a_vote_withheld_in_silence_counts_if_the_voter_has_entered_the_term) {
  reaches(Point::log_older_term, [](Story& s, bool decides) {
    elect_n2(s);
    s.pass(1, 3, ask(3, 1, 1));
    s.lose(3, 1, ask(decides ? 4 : 3, 2, 2));
  });
}

TEST(Points, an_older_log_must_really_be_longer) {
  reaches(Point::log_longer_but_older, [](Story& s, bool decides) {
    elect_n2(s);
    s.call(1, 3, ask(3, decides ? 3 : 2, 1), denial(3));
  });
}

TEST(Points, a_second_candidate_must_not_be_denied_for_its_log) {
  reaches(Point::vote_after_restart, [](Story& s, bool decides) {
    s.call(2, 3, ask(2, 1, 1), vote(2));
    s.start(3);
    s.call(1, 3, decides ? ask(2, 1, 1) : ask(2, 0, 0), denial(2));
  });
}

TEST(Points, requests_in_a_burst_get_their_own_answers) {
  reaches(Point::vote_second_candidate, [](Story& s, bool decides) {
    s.call(2, 3, ask(2, 1, 1), vote(2));
    if (decides) s.pass(1, 3, ask(2, 1, 1));
    s.pass(1, 3, ask(3, 1, 1));
    if (decides) s.pass(3, 1, denial(2));
    s.pass(3, 1, vote(3));
  });
}

TEST(Points, old_entries_must_arrive_before_the_commit_of_the_new_ones) {
  reaches(Point::stale_entries, [](Story& s, bool decides) {
    elect_n2(s);
    if (!decides) s.pass(2, 3, append(2, 2, 2, 2));
    s.call(1, 3, append(1, 1, 1, 1, {{1, "old"}}), rejection(2));
  });
}

TEST(Points, a_stale_append_that_is_accepted_proves_nothing) {
  reaches(Point::stale_append, [](Story& s, bool decides) {
    elect_n2(s);
    s.call(1, 3, append(1, 1, 1, 1, {{1, "old"}}), decides ? rejection(2) : ack(2, 2));
  });
}

TEST(Points, a_tail_counts_as_far_as_its_leader_has_sent_it) {
  reaches(Point::conflict_longer_tail, [](Story& s, bool decides) {
    s.lose(1, 2, append(1, 1, 1, 1, {{1, "x"}}));
    if (decides) s.lose(1, 2, append(1, 2, 1, 1, {{1, "y"}}));
    elect_n2(s);
    s.call(2, 1, append(2, 1, 1, 1, {{2, "b"}}), ack(2, 2));
  });
}

TEST(Points, an_old_entry_must_have_its_majority_before_a_new_one) {
  reaches(Point::commit_old_term, [](Story& s, bool decides) {
    s.lose(1, 2, append(1, 1, 1, 1, {{1, "x"}}));
    s.call(1, 2, ask(2, 2, 1), vote(2));
    if (decides) s.call(1, 2, append(2, 1, 1, 1, {{1, "x"}}), ack(2, 2));
    s.call(1, 2, decides ? append(2, 2, 1, 1, {{2, ""}}) : append(2, 1, 1, 1, {{1, "x"}, {2, ""}}),
           ack(2, 3));
    s.pass(1, 2, append(2, 3, 2, 3));
  });
}

TEST(Points, a_snapshot_is_installed_once_its_index_is_acknowledged) {
  reaches(Point::snapshot_installed, [](Story& s, bool decides) {
    s.pass(1, 3, {install_snapshot, 1, 9, 1});
    s.call(1, 3, append(1, 9, 1, 9, {{1, "x"}}), decides ? ack(1, 10) : rejection(1));
  });
}

TEST(Points, a_read_must_reach_the_leader_before_the_news_of_its_successor) {
  reaches(Point::read_deposed_leader, [](Story& s, bool decides) {
    elect_n2(s);
    s.write_at(2);
    if (!decides) s.pass(2, 1, append(2, 2, 2, 2));
    s.read_at(1);
  });
}

TEST(Points, a_read_at_a_dead_leader_counts_for_nothing) {
  reaches(Point::read_deposed_leader, [](Story& s, bool decides) {
    evidence::NodeExited exited;
    exited.node = {1};
    if (!decides) s.fault(exited);
    elect_n2(s);
    s.write_at(2);
    s.read_at(1);
  });
}

TEST(Points, a_read_at_a_deposed_leader_counts_only_if_its_answer_could_be_stale) {
  reaches(Point::read_deposed_leader, [](Story& s, bool decides) {
    s.write_at(1);
    elect_n2(s);
    if (decides) s.write_at(2);
    s.read_at(1);
  });
}

TEST(Points, a_late_append_counts_once_the_follower_has_shown_its_log) {
  reaches(Point::conflict_late_append, [](Story& s, bool decides) {
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}, {1, "c"}}), ack(1, 3));
    s.call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    if (!decides) s.call(1, 2, append(1, 2, 1, 1, {{1, "c"}}), ack(1, 3));
    s.pass(2, 3, ask(2, 3, 1));
  });
}

}  // namespace
}  // namespace wire_stories
