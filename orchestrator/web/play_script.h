// SPDX-License-Identifier: Apache-2.0
// The scenario that grows while the user plays: each step as it was typed, with sleeps for the time
// between them.
#pragma once

#include <string>

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/web/play.h"
#include "proxy/wire/result.h"

namespace web {

class PlayScript {
 public:
  static constexpr raft::Duration kShortestPause{1'000};  // that `sleep` can express

  explicit PlayScript(const PlayOptions& options);

  struct ReadStep {
    std::string typed;
    std::string line;  // for the file
    scenario::Step step;
  };
  // Reads one line of YAML as the next step, and appends it. An error changes nothing. Ids make it
  // read the earlier steps again, so give a script with pauses the steps that another has read.
  squall::Result<ReadStep> add(const std::string& typed);
  void add(const ReadStep& step) { text_ += step.line; }
  void add_pause(raft::Duration pause);

  const std::string& text() const { return text_; }
  squall::Result<scenario::Scenario> read() const;

 private:
  std::string text_;
};

}  // namespace web
