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

  // Reads one line of YAML as the next step, and appends it. An error changes nothing.
  squall::Result<scenario::Step> add(const std::string& step);
  void add_pause(raft::Duration pause);

  const std::string& text() const { return text_; }
  squall::Result<scenario::Scenario> read() const;

 private:
  std::string text_;
};

}  // namespace web
