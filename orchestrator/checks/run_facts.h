// SPDX-License-Identifier: Apache-2.0
// The run as a whole: how it began and ended, and whether its evidence goes on to the end.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "orchestrator/checks/judge.h"
#include "orchestrator/evidence/events.h"

namespace checks {

class RunFacts final : public evidence::Observer {
 public:
  void on_fault(const evidence::FaultEvent& event) override;
  void on_network(const evidence::NetworkEvent& event) override;
  void on_node(const evidence::NodeEvent& event) override;

  // Which part of the evidence is missing at its end; empty if none is.
  std::string gap() const;
  // Where lines contradict the reason that the orchestrator gives for the end of the run; empty if
  // they don't. `client` has an operation without an outcome.
  std::string contradiction(const std::string& client) const;
  // Why the run ended before its scenario did; empty if it didn't. A run that was stopped at a
  // violation counts as cut short unless its verdict is `fail`.
  std::string cut_short(const Result& result) const;

  const std::optional<evidence::RunStarted>& started() const { return started_; }
  // Sets all fields of the result but the verdict and the checks.
  bool has_missed_premise() const { return has_missed_premise_; }
  void fill(Result& result) const;

 private:
  std::optional<evidence::RunStarted> started_;
  raft::Time started_at_{};
  raft::Time last_{};
  std::optional<evidence::RunEnded> ended_;
  bool closed_ = false;
  bool expectation_failed_ = false;
  bool has_missed_premise_ = false;
  bool exited_unexpectedly_ = false;
  // A node and its incarnation.
  using Process = std::pair<raft::NodeId, std::uint32_t>;
  std::set<Process> ready_;
  std::set<Process> logged_start_;
  std::set<raft::NodeId> without_settings_;  // did not log their Raft settings
  std::optional<evidence::NetworkTotal> network_;
  raft::Index committed_;
  std::map<std::string, node::TestCase> tests_;
};

}  // namespace checks
