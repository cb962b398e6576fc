// SPDX-License-Identifier: Apache-2.0
// `squall logs`: prints the events of a run as one timeline.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "orchestrator/report/logs/request.h"

namespace commands {

struct LogsOptions {
  std::filesystem::path run{};  // empty: the last finished run, or with `follow` the one that runs
  report::LogWords words{};     // the events to show
  unsigned context = 10;        // lines before and after those that `words.around` names
  bool columns = false;         // one column per node
  bool follow = false;          // go on until the run has ended
  std::string why{};            // a question (report/logs/why.h), answered instead of the timeline
  std::string format{};         // of another tool (report/logs/export.h); empty: text
  bool json = false;            // print each event as a JSON object
  bool no_color = false;
  bool color = false;                   // even if stdout is no terminal, for `less -R`
  std::optional<std::uint64_t> tail{};  // only so many events, the last ones
};

// Returns 0, or 4 if there is no such run, node, event or topic.
int logs(const LogsOptions& options);

}  // namespace commands
