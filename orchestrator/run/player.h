// SPDX-License-Identifier: Apache-2.0
// Somebody who adds steps to a run while it goes on, and decides when it ends: see `squall play`.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <vector>

#include "orchestrator/scenario/scenario.h"

namespace run {

class Player {
 public:
  struct Move {
    raft::Time next_turn = raft::Time::max();
    const std::vector<scenario::Step>* steps = nullptr;  // begin now; valid until the run ends
    bool finish = false;                                 // no further steps will come
  };

  virtual ~Player() = default;
  using IsMoot = std::function<bool(const scenario::Step&)>;
  // Called once, with the folder of the run. `is_moot` may be called during a turn.
  virtual void begin(const std::filesystem::path& folder, IsMoot is_moot) = 0;
  // All evidence so far is in the files. `idle_since` is the end of the last step, or nullopt while
  // a step runs; the move must then have no steps. The call may block to stop virtual time.
  virtual Move turn(raft::Time now, std::optional<raft::Time> idle_since) = 0;
};

}  // namespace run
