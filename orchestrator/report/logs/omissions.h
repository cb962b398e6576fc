// SPDX-License-Identifier: Apache-2.0
// Notes what squall has left out of a run's logs, so that a search which finds nothing does not
// pass for proof that nothing was printed.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace report {

class Omissions {
 public:
  void add(const evidence::NodeEvent& event);
  // A sentence for each node and each kind of omission.
  std::vector<std::string> sentences() const;

 private:
  std::map<raft::NodeId, evidence::Where> first_cuts_;
  std::set<raft::NodeId> with_shortened_lines_;
};

}  // namespace report
