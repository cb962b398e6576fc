// SPDX-License-Identifier: Apache-2.0
// Shows a violation in the logs: the lines that prove it, and their neighbours.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/policy/verdict.h"

namespace report {

// How many lines to show around the first line that a result names in a file.
struct Context {
  std::uint32_t before = 6;
  std::uint32_t after = 3;
};

class Excerpts {
 public:
  // `folder` is the run's and outlives this object.
  Excerpts(const std::filesystem::path& folder, const Context& context);

  // A few lines of each log that has to do with the violation, as sentences with line numbers.
  // Lines that an earlier call has shown are named, but not shown again.
  //
  // First come the files that `result.lines` names, around the first line named in each; every
  // named line before it is shown too, and all are marked with '>', with the message that caused
  // them. Then come the logs of the other nodes involved, around the time of their part. If the
  // lines are client operations, the nodes that answered them count as involved.
  std::string text_for(const checks::CheckResult& result);

 private:
  struct Section;
  std::string text_of(const Section& section);
  template <class Event>
  std::string text_of_events(const Section& section);

  const std::filesystem::path& folder_;
  Context context_;
  raft::Time start_;
  unsigned offers_;
  std::set<evidence::Where> shown_;
  std::map<raft::NodeId, raft::Time> involved_;  // and the time of each node's part
  std::string message_;                          // above the excerpt
};

}  // namespace report
