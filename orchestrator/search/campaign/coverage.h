// SPDX-License-Identifier: Apache-2.0
// Measures which situations a run reached, from its evidence. A point of coverage is a text that
// begins with its family:
//
//   rule: log.longer_but_older                          a point of catalog/points.h
//   transition: vote_denied log_behind                  a rule of Figure 2 or of an extension
//   situation: log_truncated, follower, after pause     the same, by role and fault in force
//   crash: before a truncation is durable               the moment of a kill
//   messages: request_vote, then append_entries reply   neighbours on one link
//   network: dropped by partition                       a branch of the proxy's rules
//   output: became leader at term                       the pattern of a line that a node printed
//   disk: halted sync, member wal                       a call that the evidence has
//   packets: up to 512 of up to 128 bytes               the traffic on one link between servers
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/search/campaign/under_faults.h"

namespace search {

inline constexpr std::array<std::string_view, 9> kFamilies = {
    "rule", "transition", "crash", "network", "situation", "messages", "output", "disk", "packets"};

// The points of the first four families that a correct cluster can reach. The others are
// products, in which many combinations are impossible, or depend on the kind.
const std::vector<std::string>& expected_points();

// A program may print random words, and name its files so. Neither a run nor a campaign takes
// further points of `output` and `disk` once it has so many points.
inline constexpr std::size_t kMostPoints = 10'000;
bool is_open_ended(std::string_view point);

// How much happened in one run or in many, by name: faults, kills, restarts, partitions, elections
// (candidacies), terms (with a leader), commits, operations, ended_under_faults,
// succeeded_under_faults, kRunTime and kLongestOutage.
using Activity = std::map<std::string, std::uint64_t>;
inline constexpr const char* kRunTime = "run_ms";  // by the clocks of the runs
inline constexpr const char* kLongestOutage = "longest_outage_ms";
// Adds up the counts, and takes the max of kLongestOutage.
void add_activity(Activity& sum, const Activity& more);

class Coverage : public evidence::Observer {
 public:
  void on_node(const evidence::NodeEvent& event) override;
  void on_operation(const evidence::Operation& operation) override;
  void on_fault(const evidence::FaultEvent& event) override;
  void on_network(const evidence::NetworkEvent& event) override;
  void on_caught_up() override;

  const std::set<std::string>& points() const { return points_; }
  Activity activity() const;
  std::set<std::string> faults_in_force() const;
  // By the run's clock.
  raft::Duration elapsed() const { return std::max({now_, last_operation_, start_}) - start_; }

 private:
  struct Fault {
    std::string id;
    std::string name;
    std::vector<raft::NodeId> nodes;  // empty: all
    raft::Time from{};
    raft::Time until = raft::Time::max();
  };
  struct Node {
    raft::Role role = raft::Role::follower;
    unsigned unsynced = 0;  // a bit for each kind of decision since the last `persisted`
    bool stopped = false;   // in order, so the next start follows no crash
  };

  void reach(const evidence::NodeEvent& event, std::string_view branch);
  void note_crash(const evidence::NodeEvent& event);
  // Most events repeat a point. A hash of its parts avoids the cost of its text.
  bool is_new(std::uint64_t hash) { return seen_.insert(hash).second; }

  std::set<std::string> points_;
  std::unordered_set<std::uint64_t> seen_;
  std::vector<Fault> faults_;
  std::vector<Node> nodes_;                              // by number
  std::vector<std::vector<std::uint8_t>> last_on_link_;  // by sender and receiver
  raft::Time now_{};
  raft::Time start_{};
  raft::Time last_operation_{};
  Activity activity_;
  OperationsUnderFaults under_faults_;
  std::uint64_t commits_ = 0;
  std::uint64_t operations_ = 0;
};

}  // namespace search
