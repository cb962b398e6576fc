// SPDX-License-Identifier: Apache-2.0
// The folder of a run. A test writes its evidence line by line and has it judged.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "orchestrator/checks/judge.h"
#include "orchestrator/policy/verdict.h"
#include "tests/unit/orchestrator/checks/node_script.h"

namespace checks {

class RunFolder {
 public:
  RunFolder();
  RunFolder(const RunFolder&) = delete;
  RunFolder& operator=(const RunFolder&) = delete;
  ~RunFolder();

  NodeScript& node(unsigned number);
  RunFolder& fault(const std::string& event, const std::string& fields = {});
  RunFolder& network(const std::string& event, const std::string& fields = {});
  // `detail` is, for example, "ok c1/7 get k1"; `fields` is JSON.
  RunFolder& history(const std::string& detail, const std::string& fields = {});

  RunFolder& history_bytes(const std::string& text);

  // Writes the files. A test may add lines and call this again.
  const std::filesystem::path& write() const;
  // Judges all lines so far and returns the result of one check.
  CheckResult check(const std::string& name) const;
  Result judge() const;

  // Lets time pass before the next line.
  void pass(unsigned milliseconds) { clock_ += milliseconds; }
  // Returns the fields `time` and `mono_us` for the next line.
  std::string stamp();

  // The folder with the changes that the test made to its files after write().
  const std::filesystem::path& write_nothing() const { return path_; }

 private:
  std::string last_line(const std::string& event, const std::string& fields) const;
  std::string last_ends() const;
  std::filesystem::path path_;
  std::vector<NodeScript> nodes_;
  std::string faults_;
  std::string network_;
  std::string history_;
  unsigned clock_ = 0;
};

// All checks but digests_recomputed, since the digests in a script are invented.
std::vector<std::string> checks_of_scripts();

// Writes a run of three nodes that passes every check of checks_of_scripts(). n1 leads term 1. The
// clients c1 and c2 send a command each. n3 is killed and restarted. At the end all nodes have
// applied the no-op, both commands and the probe: entries 1 to 4.
void tell_healthy_run(RunFolder& run);

}  // namespace checks
