// SPDX-License-Identifier: Apache-2.0
// The coverage points of a follower's log, from the messages of one server.
//
// An append only prepares a point; the follower's answer counts it. With the entries 1 to 5, which
// it has acknowledged to the present leader:
//
//   it gets an append after entry 8, and rejects it      check_beyond_log
//   it gets entries 2 and 3 again, and then campaigns    conflict_late_append
//   it gets entry 6, syncs, and acknowledges it          sync_before_ack
//   it gets entry 6, and crashes before it answers       no point
#pragma once

#include <map>
#include <set>
#include <vector>

#include "orchestrator/catalog/points.h"
#include "orchestrator/replay/wire/wire_state.h"

namespace checks {

class FollowerPoints {
 public:
  void on_step(const replay::wire::Step& step, PointCounts& reached);

 private:
  // What has arrived since its last answers. Lost in a restart.
  struct Unanswered {
    std::set<Point> if_accepted;
    std::vector<Point> if_rejected;
    std::map<raft::NodeId, std::vector<Point>> stale;  // counted already, by the deposed leader
    std::optional<std::uint64_t> syncs;                // when new entries first arrived
  };

  void on_stale_append(const replay::wire::Step& step, PointCounts& reached);
  void on_append(const replay::wire::Step& step);
  void on_answer(const replay::wire::Step& step, PointCounts& reached);
  void look_for_kept_log(const replay::wire::Step& step, PointCounts& reached);

  Unanswered unanswered_;
  std::uint32_t incarnation_ = 0;
  std::uint64_t led_term_ = 0;
  bool has_installed_ = false;
  bool has_late_append_ = false;
  std::uint64_t committed_at_restart_ = 0;
  std::uint64_t to_show_ = 0;  // that index, until it has shown it or got it again
};

}  // namespace checks
