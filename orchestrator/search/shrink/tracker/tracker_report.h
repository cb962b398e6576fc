// SPDX-License-Identifier: Apache-2.0
// issue.md: a shrunk failure of a server, as a bug report for that server's maintainers.
#pragma once

#include <filesystem>
#include <string>

#include "node/hosts/server/lifecycle/placeholders.h"
#include "orchestrator/policy/verdict.h"
#include "orchestrator/search/grammar/tree.h"
#include "orchestrator/search/shrink/reruns.h"
#include "orchestrator/search/shrink/shrinker.h"

namespace search {

class TrackerReport {
 public:
  // shrunk.yaml must have been written. The arguments must outlive the report.
  TrackerReport(InvestigationContext& inquiry, const Shrinker& shrunk, const FinalRuns& runs)
      : inquiry_(inquiry), shrunk_(shrunk), runs_(runs) {}

  // They do nothing unless the nodes are servers. The first also prints the path of the file.
  void write() const;
  void add_real_time(const Rate& rate);
  void add_single_versions(std::string sentences);

 private:
  bool is_of_server() const;
  std::filesystem::path file() const { return inquiry_.folder() / "issue.md"; }
  std::string text() const;
  std::string results() const;
  std::string how_to_repeat() const;

  InvestigationContext& inquiry_;
  const Shrinker& shrunk_;
  const FinalRuns& runs_;
  std::optional<Rate> in_real_time_;
  std::string of_single_versions_;
};

// The few lines of a failed run that a maintainer of its server needs.
struct DecisiveLines {
  std::string events;  // the last faults, and the lines that prove the failure, with their times
  raft::NodeId node;   // the guilty one; NodeId{} if there is none
  std::string output;  // its last lines before the violation
};

DecisiveLines decisive_lines(const std::filesystem::path& folder,
                             const checks::CheckResult& failed);

// A numbered list in Markdown, from the start of the cluster on.
std::string plain_steps(const scenario::Scenario& scenario);

// The placeholders of a node, with short paths.
node::Placeholders values_for_reader(const scenario::Scenario& scenario, raft::NodeId node);

}  // namespace search
