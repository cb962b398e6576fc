// SPDX-License-Identifier: Apache-2.0
// The sections of suite.html that list runs: the failures by cause, and all scenarios. Pure.
#pragma once

#include <string>

#include "orchestrator/engine/suite/page/background.h"
#include "orchestrator/engine/suite/page/markup.h"

namespace engine::suite_page {

class ScenarioList {
 public:
  ScenarioList(const SuiteSummary& summary, const Background& background);

  Section failures() const;
  Section scenarios() const;

  // These take the place of a case in the summary.
  static std::string id_of(std::size_t number);  // of its row
  std::string url_of(std::size_t number) const;  // the page of its run, or else its row
  // Without the folder that all scenarios are in.
  std::string short_path(const std::string& path) const;

 private:
  std::string page_of(const std::string& folder) const;
  std::string card_of(std::size_t number) const;
  std::string about(const SuiteSummary::Case& one) const;
  std::string row_of(std::size_t number) const;

  const SuiteSummary& summary_;
  const Background& background_;
  std::string shared_folder_;
};

// The search, and a button for each outcome.
std::string list_controls(const SuiteSummary& summary);

}  // namespace engine::suite_page
