// SPDX-License-Identifier: Apache-2.0
// No client sees a write before a quorum has its entry (section 5.3).
//
// An entry shows the value that it writes (node::write_named_in). Of three voters, n1 leads, and
// has the write "c1.7":
//
//   the entry reaches n2, and then n1 answers its client             pass
//   n1 answers, and then the entry reaches n2                        early_reply
//   it reaches n2, n1 answers, and only then n1 syncs its own copy   early_reply
//   n2 rejects it in a later term, and n1 answers                    early_reply
//   it reaches nobody, and a read returns "c1.7"                     uncommitted_read
//
// A copy counts from the time when it has reached a node, unless that node surely rejected it as
// stale. A write that no entry shows is not judged.
#pragma once

#include <deque>

#include "orchestrator/checks/wire/wire_check.h"

namespace checks::from_wire {

class QuorumAnswers : public WireCheck {
 public:
  void on_node(const evidence::NodeEvent& event) override;
  void on_operation(const evidence::Operation& operation) override;
  void settle(const replay::Horizon& horizon) override;

 protected:
  using WireCheck::WireCheck;

  // Call it before the conclusion.
  void judge_answers();

 private:
  struct Answer {
    std::string operation;
    raft::NodeId node;
    raft::Time at{};
    evidence::Where where;
  };
  struct NamedWrite {
    std::uint64_t generation = 0;
    unsigned invocations = 0;
    raft::Time invoked_at{};
    std::string value;          // as its client wrote it, without the padding
    std::optional<Cited> sent;  // by the leader that has made the entry
    Position entry;
    std::map<std::pair<raft::NodeId, raft::NodeId>, raft::Time> copies;  // by holder and sender
    std::optional<Answer> acknowledged;
    std::optional<Answer> read;  // first
  };
  struct Notice {
    raft::Time at{};
    Position end;  // the last entry that the append carries or names
    bool is_empty = false;
  };
  // The requests of one leader since the node last had answered them all.
  struct OpenRequests {
    unsigned unanswered = 0;
    std::uint64_t term = 0;  // the highest among them
    bool may_be_accepted = false;
    std::vector<std::string> new_writes;
  };
  struct Machine {
    std::map<raft::NodeId, OpenRequests> open;            // by their sender
    std::deque<std::pair<raft::Time, raft::Time>> syncs;  // each period had at least one
    raft::Time heard_at{};                                // up to then, all syncs are known
    bool sees_syncs = false;
    // The first append that has brought it each commit index, by its term and that index.
    std::map<Position, Notice> notices;
  };

  NamedWrite& write_named(const std::string& name);
  void on_entries(const Step& step);
  void follow_requests(const Step& step);
  void judge(const NamedWrite& write);
  void judge_own_copy(const NamedWrite& write, const NodeSet& holders);
  std::string successor_text(const NamedWrite& write, const Answer& answer);
  void accuse(Offence offence, const NamedWrite& write, const Answer& answer,
              const std::string& deed);

  std::map<std::string, NamedWrite> writes_;
  std::map<std::string, std::string> open_;  // by client: the name of its write
  std::map<raft::NodeId, Machine> machines_;
  std::set<std::pair<const Rule*, std::string>> accused_;
  std::uint64_t generation_ = 0;
  bool has_other_voters_ = false;  // than those of the scenario, at some time
};

}  // namespace checks::from_wire
