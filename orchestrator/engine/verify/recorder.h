// SPDX-License-Identifier: Apache-2.0
// Keeps what `kinds --verify` quotes from one run: the last answers that clients and drivers got,
// and the files that the servers wrote outside their folders.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/scenario/kinds/advice.h"

namespace engine {

class Recorder final : public evidence::Observer {
 public:
  // All runs have their folders in `out`.
  explicit Recorder(const std::filesystem::path& out) : out_(out.filename()) {}

  void on_operation(const evidence::Operation& event) override;
  void on_node(const evidence::NodeEvent& event) override;
  void on_fault(const evidence::FaultEvent& event) override;

  // The server writes into its state folder in a way that the supervisor cannot follow, or
  // without a sync.
  bool hides_writes() const { return hides_writes_; }
  bool has_begun_steps() const { return has_begun_steps_; }
  // A step has failed for the answer that it got, and not for a timeout.
  bool has_wrong_answer() const { return has_wrong_answer_; }
  bool were_all_ready(unsigned nodes) const { return ready_ >= nodes; }
  std::string quotes(std::size_t indent) const;
  // Empty if all writes stayed within the nodes' folders.
  std::string advice_on_shared_files(const scenario::NodeKind& kind) const;

 private:
  void on_write_outside(const std::filesystem::path& file);

  std::string out_;
  std::vector<std::string> answers_;
  std::vector<std::string> of_drivers_;
  std::map<std::string, std::string> shared_;  // by folder: its first such file
  std::string linked_;  // a file that was written through a link in a private folder
  unsigned ready_ = 0;
  bool hides_writes_ = false;
  bool has_begun_steps_ = false;
  bool has_wrong_answer_ = false;
};

}  // namespace engine
