// SPDX-License-Identifier: Apache-2.0
// The state of one node after each of its events, as far as the page draws it. It assumes no rule
// of Raft, because the page must also show the logs of nodes that break the rules.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace report {

class NodePicture {
 public:
  // The terms at the end of a log: {{1, 1}, {8, 3}} says that the entries 1 to 7 have term 1, and
  // all later ones term 3.
  using Terms = std::map<raft::Index, raft::Term>;

  // If the event is `persisted`, returns how long its oldest decision has waited for the disk.
  std::optional<raft::Duration> on_event(const evidence::NodeEvent& event);

  raft::Term term() const { return term_; }
  raft::Index log_index() const { return log_index_; }
  raft::Index commit_index() const { return commit_index_; }
  // All versions so far; the last one is the current one.
  const std::vector<Terms>& terms() const { return terms_; }

 private:
  struct Decision {
    raft::Time at{};
    raft::Term term;
    raft::Index log_index;
  };
  void append(const evidence::LogEntry& entry);
  void recover(const evidence::Recovered& recovered);
  std::optional<raft::Duration> persist(const evidence::NodeEvent& event, raft::Index log_index);

  raft::Term term_;
  raft::Index log_index_;
  raft::Index commit_index_;
  std::vector<Terms> terms_ = std::vector<Terms>(1);
  std::deque<Decision> waiting_;  // for the disk
};

}  // namespace report
