// SPDX-License-Identifier: Apache-2.0
// Keeps a survey in ~/.cache/squall/surveys until the server, its kind or squall changes. A stale
// survey would misread the server. So one is kept only if squall can tell where the server's code
// is: a compiled program in the kind's project, or a script there, for which any file of the
// project may be a module.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "orchestrator/survey/surveyed_kind.h"

namespace engine {

class SurveyCache {
 public:
  // Make it before the survey runs: an edit during the survey must not count as surveyed.
  SurveyCache(const scenario::NodeKind& kind, unsigned nodes, bool simulate);

  std::optional<WireSurvey> load() const;
  // Does nothing if the cache cannot be written.
  void store(const WireSurvey& survey) const;

 private:
  std::filesystem::path file_;  // empty: this kind's surveys are not kept
  std::uint64_t fingerprint_ = 0;
};

}  // namespace engine
