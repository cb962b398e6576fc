// SPDX-License-Identifier: Apache-2.0
// The state that the steps of an investigation share: the failure, the number of runs so far, and
// the output.
#pragma once

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/search/campaign/search_options.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/shrink/same_bug.h"

namespace search {

// The steps of an investigation, each with the percent of --shrink-for after which it ends. A step
// inherits the time that those before it have left.
enum class Stage : std::uint8_t {
  measuring = 10,
  choosing_cluster = 20,
  searching = 60,
  measuring_result = 70,
  commenting = 75,
  no_return = 80,
  // The guided ones replace the four above if runs take seconds.
  guided_search = 72,
  guided_result = 88,
  single_versions = 94,  // only after an upgrade
  guided_no_return = 96,
  replaying = 100,
};

class InvestigationContext {
 public:
  InvestigationContext(const Trial& failure, const SearchOptions& options,
                       report::ConsoleLog& console)
      : failure_(failure), options_(options), console_(console), status_(options.json) {}
  // Removes the folders of the runs.
  ~InvestigationContext();
  InvestigationContext(const InvestigationContext&) = delete;
  InvestigationContext& operator=(const InvestigationContext&) = delete;

  // As the user gave them. `simulate` says where the failure was found.
  const SearchOptions& options() const { return options_; }
  const Trial& failure() const { return failure_; }
  const std::string& check() const { return failure_.check; }
  std::string signature() const { return engine::signature_of(failure_.broken.at(0)); }
  bool fails_alike(const Trial& trial) const { return is_same_bug(failure_, trial); }
  // Of the run that failed. The results go there.
  std::filesystem::path folder() const { return failure_.folder; }
  std::filesystem::path folder_of_runs() const { return folder() / "trials"; }

  void begin(Stage stage);
  // Takes the place of a missing --shrink-for, from the next stage on. Without either, no stage has
  // a limit.
  void limit_by_default(scenario::Duration time);
  bool has_limit() const { return limit_.has_value(); }
  bool is_time_up() const;
  raft::Duration time_left() const;  // of the stage

  void count_run(const scenario::Scenario& scenario);
  std::uint64_t runs() const { return runs_; }

  // These two erase the progress line first. The second one wraps its text.
  void print(const std::string& text);
  void say(const std::string& text);
  void print_json(const std::string& line) { console_.json(line); }

 private:
  const Trial& failure_;
  const SearchOptions& options_;
  report::ConsoleLog& console_;
  cluster::Interrupts interrupts_;  // between two series of trials, too
  StatusLines status_;
  std::uint64_t runs_ = 0;
  std::optional<scenario::Duration> limit_ = options_.shrink_for;
  std::optional<raft::Time> began_;  // the first stage
  raft::Time stage_ends_ = raft::Time::max();
};

}  // namespace search
