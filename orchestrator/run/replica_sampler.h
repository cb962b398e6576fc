// SPDX-License-Identifier: Apache-2.0
// Decides when servers report their replicas. Checks can compare only samples at equal positions,
// so a round asks all nodes at once, and then asks those that are ahead for the others' positions.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "node/protocol/protocol.h"

namespace run {

class ReplicaSampler {
 public:
  using Requests = std::vector<std::pair<raft::NodeId, node::SampleReplica>>;

  explicit ReplicaSampler(raft::Duration interval) : interval_(interval) {}

  // Rounds follow each other from now on.
  void begin(raft::Time now);
  // The next round begins as early as it can. No effect before begin().
  void hurry(raft::Time now);
  // `nodes` are those that can answer.
  Requests run_due(raft::Time now, const std::vector<raft::NodeId>& nodes);
  void on_sampled(raft::NodeId node, const node::Sampled& sampled);
  void on_exited(raft::NodeId node);
  std::optional<raft::Time> wake_at() const;

  // Of the last round that has ended.
  struct Round {
    raft::Time began{};
    bool is_level = false;  // all nodes that gave a sample were at one position
    std::set<raft::NodeId> sampled{};
    // The nodes that lack a position which the others have since passed, with their own.
    std::map<raft::NodeId, std::uint64_t> behind{};
    std::uint64_t highest = 0;
  };
  const std::optional<Round>& last_round() const { return last_round_; }

 private:
  enum class Phase : std::uint8_t { idle, present, past };

  void ask(raft::NodeId node, std::optional<std::uint64_t> position, Requests& requests);
  std::set<std::uint64_t> distinct_positions() const;

  raft::Duration interval_;
  std::optional<raft::Time> began_;
  raft::Time next_at_{};
  Phase phase_ = Phase::idle;
  raft::Time round_began_{};
  raft::Time answers_due_{};
  std::uint64_t highest_ = 0;
  std::uint64_t passed_ = 0;          // the highest position before that one
  std::set<raft::NodeId> with_data_;  // the others may be arbiters
  std::uint64_t last_id_ = 0;
  std::map<std::uint64_t, raft::NodeId> open_;       // by id
  std::map<raft::NodeId, std::uint64_t> positions_;  // the present ones of this round
  std::optional<Round> last_round_;
};

}  // namespace run
