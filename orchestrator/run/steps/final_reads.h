// SPDX-License-Identifier: Apache-2.0
// The reads at the end of a run. They make the history show whether each acknowledged write has
// survived. If squall cannot see the nodes' stores, it asks each node for each key. Reads that may
// be stale are repeated, until all nodes agree and have all writes, or they time out.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/run/steps/caller.h"
#include "orchestrator/run/steps/member_timeout.h"

namespace run {

class FinalReads {
 public:
  // `reader` is idle, and outlives this.
  FinalReads(Caller& reader, RunContext& context);

  // Begins the next read if none is in flight, and retries one that was not answered. Returns the
  // time that the read before it took, if that does not count against the finish's timeout: the
  // number of keys is the scenario's choice.
  std::optional<raft::Duration> advance(RunContext& context);
  bool is_over() const { return key_ == reads_.size() && reader_.idle(); }
  // The pending read waits for one node, with its own timeout.
  bool insists() const { return insists_ || again_at_; }
  raft::Time wake_at() const {
    return again_at_ && reader_.idle() ? *again_at_ : reader_.wake_at();
  }

 private:
  bool waits_for_the_probe(RunContext& context);
  bool renews_the_probe(RunContext& context);
  void note_answer(const RunContext& context);
  bool begins_next_round(const RunContext& context);
  void next_node();
  bool is_left_out(raft::NodeId node) const;
  bool has_lost_a_node(const RunContext& context) const;
  void read(RunContext& context);
  void record_gaps(RunContext& context) const;

  Caller& reader_;
  MemberTimeout timeout_;
  bool sees_store_;
  // The first read is then of the probe, and is repeated until the node has caught up with it.
  bool may_be_stale_;
  std::vector<node::Operation> reads_;
  std::size_t nodes_;  // the number of reads of each key
  std::size_t key_ = 0;
  raft::NodeId node_{1};
  // The answers to one read in this round.
  struct Answers {
    std::set<std::string> states;
    KnownWrites::Lag lag = KnownWrites::Lag::none;  // the worst
  };
  std::map<std::size_t, Answers> answers_;     // by index into `reads_`
  std::optional<raft::Time> repeating_since_;  // the end of the first round
  bool has_begun_ = false;
  bool key_is_read_ = false;
  raft::Time read_at_{};  // when the latest read began
  bool insists_ = false;
  raft::Duration unanswered_{};  // the time that the current read has taken in vain
  std::optional<raft::Time> stale_since_;
  std::optional<raft::Time> again_at_;
  unsigned stale_reads_ = 0;
  std::size_t leaders_at_start_ = 0;
  std::set<raft::NodeId> owing_;   // members that served before the first step
  std::set<raft::NodeId> gone_;    // those of them that no longer serve
  std::set<raft::NodeId> behind_;  // nodes that never showed the probe
  std::set<raft::NodeId> answering_;
  raft::NodeId last_answering_;
};

}  // namespace run
