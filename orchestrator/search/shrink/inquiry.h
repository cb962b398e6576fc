// SPDX-License-Identifier: Apache-2.0
// The state that the steps of an investigation share: the failure, the number of runs so far, and
// the output.
#pragma once

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/search/campaign/search_options.h"
#include "orchestrator/search/campaign/soak_text.h"

namespace commands {

class Inquiry {
 public:
  Inquiry(const search::Trial& failure, const SearchOptions& options, report::ConsoleLog& console)
      : failure_(failure),
        signature_(failure.signatures.at(0)),
        options_(options),
        console_(console),
        status_(options.json) {}
  // Removes the folders of the runs.
  ~Inquiry();
  Inquiry(const Inquiry&) = delete;
  Inquiry& operator=(const Inquiry&) = delete;

  // As the user gave them. `simulate` says where the failure was found.
  const SearchOptions& options() const { return options_; }
  const std::string& check() const { return failure_.check; }
  bool fails_alike(const search::Trial& trial) const { return trial.fails_with(signature_); }
  // Of the run that failed. The results go there.
  std::filesystem::path folder() const { return failure_.folder; }
  std::filesystem::path folder_of_runs() const { return folder() / "trials"; }

  void count_run(const scenario::Scenario& scenario);
  std::uint64_t runs() const { return runs_; }

  // These two erase the line of progress first. The second one wraps its text.
  void print(const std::string& text);
  void say(const std::string& text);
  void print_json(const std::string& line) { console_.json(line); }

 private:
  const search::Trial& failure_;
  const std::string signature_;
  const SearchOptions& options_;
  report::ConsoleLog& console_;
  cluster::Interrupts interrupts_;  // between two series of trials, too
  StatusLines status_;
  std::uint64_t runs_ = 0;
};

}  // namespace commands
