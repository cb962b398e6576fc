// SPDX-License-Identifier: Apache-2.0
// The coverage points of elections, from the messages of one server.
//
// A denial does not say why. It counts for a rule only if no other rule explains it: the voter
// holds no lease, and either is free to vote, or has a log that is no better than the candidate's.
//
// n2 has voted for n1 in term 3 and has not heard a leader since. It denies a request of n3
//
//   for term 3, with an equal log        vote_second_candidate
//   for term 4, with a shorter log       log_shorter
//   for term 3, with a shorter log       no point: either rule explains the denial
#pragma once

#include <map>
#include <set>
#include <vector>

#include "orchestrator/catalog/points.h"
#include "orchestrator/replay/wire/wire_state.h"

namespace checks {

class VoterPoints {
 public:
  void on_step(const replay::wire::Step& step, PointCounts& reached);

 private:
  struct Vote {
    std::uint64_t term = 0;
    raft::NodeId candidate;
    std::uint32_t incarnation = 0;
  };
  struct Request {
    std::uint64_t term = 0;
    std::vector<Point> if_denied{};
    bool may_be_ignored = false;  // a lease explains a denial that keeps the voter's term
    bool is_stale = false;
    bool is_at_candidate = false;
  };
  // Lost in a restart.
  struct Memory {
    std::uint32_t incarnation = 0;
    bool may_hold_lease = false;
    bool got_timeout_now = false;
    std::uint64_t led_term = 0;
    std::set<raft::NodeId> asked;  // in its current round of requests
    // Unanswered, by their candidate and whether they are binding: a RequestVote, and no PreVote.
    std::map<std::pair<raft::NodeId, bool>, std::vector<Request>> requests;
    std::set<Point> if_it_times_out;
    bool has_pre_vote_beside_leader = false;
  };

  void on_received(const replay::wire::Step& step, PointCounts& reached);
  void on_request(const replay::wire::Step& step, PointCounts& reached);
  void on_answer(const replay::wire::Step& step, PointCounts& reached);
  void count_withheld_votes(const replay::wire::Step& step, PointCounts& reached);
  void on_campaign(const replay::wire::Step& step, PointCounts& reached);

  Vote vote_;
  // An upper bound on the end of its log: the furthest position that a leader has sent it.
  replay::wire::Position offered_;
  Memory memory_;
};

}  // namespace checks
