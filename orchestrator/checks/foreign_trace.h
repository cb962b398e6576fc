// SPDX-License-Identifier: Apache-2.0
// Judges a trace that another tool wrote: lines that each give the state of one node. It relies on
// the order of each node's lines only. Such a trace has neither entries nor writes, so it shows a
// part of the rules of election_safety, leader_completeness and commit_safety.
#pragma once

#include <map>
#include <set>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/judge.h"

namespace checks {

struct TracedState {
  std::uint64_t line = 0;
  std::string node{};
  bool started = false;  // the first line after a start, which may have lost unsynced state
  std::uint64_t term = 0;
  bool leads = false;
  std::optional<std::string> voted_for{};  // empty: nobody; nothing: the line does not say
  std::optional<std::uint64_t> commit_index{};
  std::optional<std::uint64_t> last_index{};
};

class ForeignTrace {
 public:
  void add(TracedState now);
  // A line that cannot be read may be the start of any node, so no later line is compared with the
  // node's line before.
  void lose_line() { latest_.clear(); }
  // Has a result for every check. `doubt` says why lines may be missing; it prevents a pass.
  Result finish(const std::string& doubt);

 private:
  struct Violation {
    std::string rule;
    std::string message;
  };

  void judge_election(const TracedState& before, const TracedState& now);
  void judge_commit(const TracedState& before, const TracedState& now);
  void judge_completeness();
  void violated(const Rule& rule, const std::string& text, const TracedState& now,
                const TracedState& other);

  std::set<std::string> nodes_;
  std::map<std::string, TracedState> latest_;         // by node
  std::map<std::uint64_t, TracedState> leaders_;      // by term: the first line of its leader
  std::map<std::uint64_t, TracedState> committed_;    // by term: the highest commit index
  std::map<std::uint64_t, std::uint64_t> inherited_;  // by term: the last index before the election
  std::map<std::string, std::uint64_t> judged_;       // by check
  std::map<std::string, Violation> violations_;       // by check: the first one
};

}  // namespace checks
