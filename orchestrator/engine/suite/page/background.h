// SPDX-License-Identifier: Apache-2.0
// What suite.html shows beside the summary: facts of the scenarios' files, of the surveys and of
// the runs' folders. They are gathered here, so that the page itself is pure.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/suite.h"
#include "orchestrator/engine/suite/summary.h"
#include "orchestrator/survey/surveyed_kind.h"

namespace engine::suite_page {

struct KeptRun {
  std::string url;  // of its folder, seen from the page, with the last slash
  // Only a failed run gets its page at once, because each takes time and room.
  bool has_page = false;
};

// A scenario file with `parts`.
struct CombinedFile {
  struct Dimension {
    std::string name;
    std::vector<std::string> parts{};
  };
  struct Combination {
    std::size_t number = 0;            // among the cases of the summary
    std::vector<std::size_t> parts{};  // for each dimension, the place of its part there
  };
  std::string path;
  std::vector<Dimension> dimensions{};
  std::vector<Combination> combinations{};
};

struct SurveyedServer {
  std::string name;
  WireSurvey survey;
};

struct Background {
  std::map<std::string, std::string> descriptions{};  // by the path of a scenario
  std::map<std::string, KeptRun> kept{};              // by the folder of a run
  std::vector<CombinedFile> combined{};
  std::vector<SurveyedServer> servers{};
};

// The page will be in `options.out`.
Background background_of(const SuiteSummary& summary, const std::vector<ScenarioFile>& files,
                         const RunOptions& options);

}  // namespace engine::suite_page
