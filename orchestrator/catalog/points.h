// SPDX-License-Identifier: Apache-2.0
// Raft's rules, and the coverage points of each. A point is a situation in which that rule alone
// stands between a server and a mistake. A run reaches it if its evidence shows the situation, and
// no sign that the server made the mistake (checks/points/).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "orchestrator/catalog/rule.h"

namespace checks {

// In the order of raft_rules().
enum class Point : std::uint8_t {
  timeout_follower,
  timeout_candidate,
  timer_outdated_candidate,
  timer_deposed_leader,
  term_leader_yields,
  term_candidate_yields,
  stale_vote_request,
  stale_append,
  stale_entries,
  vote_second_candidate,
  vote_rival,
  vote_after_restart,
  log_older_term,
  log_longer_but_older,
  log_shorter,
  election_won,
  election_late_vote,
  election_vote_after_defeat,
  check_beyond_log,
  check_other_term,
  check_heartbeat,
  conflict_replaced,
  conflict_longer_tail,
  conflict_late_append,
  follower_unchecked_tail,
  commit_without_voter,
  commit_partial_ack,
  commit_old_term,
  retry_catch_up,
  restart_log,
  sync_before_ack,
  snapshot_installed,
  snapshot_over_conflict,
  snapshot_restart,
  members_change,
  members_new_quorum,
  read_deposed_leader,
  read_new_leader,
  pre_vote_leader_alive,
  transfer_timeout_now,
};
inline constexpr std::size_t kPointCount =
    static_cast<std::size_t>(Point::transfer_timeout_now) + 1;

// The cells of handlers.h are points too, and follow these.
inline constexpr std::size_t kCellCount = 54;

// How often each point was reached.
class PointCounts {
 public:
  std::uint64_t& operator[](Point point) { return counts_.at(static_cast<std::size_t>(point)); }
  std::uint64_t operator[](Point point) const {
    return counts_.at(static_cast<std::size_t>(point));
  }

 private:
  std::array<std::uint64_t, kPointCount + kCellCount> counts_{};
};

struct Situation {
  Point point;
  std::string_view id;  // scenarios name it, so it never changes
  std::string_view text;
  // It adds nothing to the times that its rule has held: another point counts it, or it tests only
  // that the rule is not applied too often.
  bool is_special_case = false;
};

// Of a message's term, compared with that of its receiver.
enum class Age : std::uint8_t { older, same, newer };

struct RaftRule {
  std::string_view title;
  std::string_view source;
  std::string_view statement;  // text in quotation marks is quoted from the source
  std::vector<Situation> situations;
  std::vector<const Rule*> violated_by{};  // the checks' rules whose violation proves one of this
  std::string_view how_to_reach = "More scenarios or other seeds may.";
  // The rule is about these cells of handlers.h. Most such messages do no harm whatever a server
  // does with them, so the rule has held only in the runs that aim at one, and then look for harm.
  std::optional<Age> cells{};

  std::vector<Point> points() const;  // of its situations and its cells
};

const std::vector<RaftRule>& raft_rules();
// Those of the rules, indexed by Point.
std::span<const Situation> all_situations();
// Those, and then the cells that can occur.
std::span<const Situation> situations_and_cells();
const Situation& situation_of(Point point);
std::optional<Point> find_point(std::string_view id);

}  // namespace checks
