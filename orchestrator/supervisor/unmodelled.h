// SPDX-License-Identifier: Apache-2.0
// What a node's programs have used although the supervisor does not model it faithfully. The run
// records each, and a later failure names it and is not blamed on the node.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/disk/disk.h"
#include "orchestrator/supervisor/caller.h"

namespace supervisor {

class Unmodelled {
 public:
  // Each feature is noted once.
  void note(const Caller& user, std::string_view feature);
  // For a program that was preempted at a point that a replay may not hit.
  void note_preemption(const Caller& thread);
  // `cause` continues "n1's ...", and is noted once.
  void note_real_time(std::string_view cause);
  // Into the reports of the node's supervisor.
  void report_to(node::Disk& disk);

 private:
  std::set<std::string, std::less<>> noted_;
  std::vector<node::DiskReport> unreported_;
};

}  // namespace supervisor
