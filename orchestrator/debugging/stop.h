// SPDX-License-Identifier: Apache-2.0
// Chooses the moment and the node at which a replay stops.
#pragma once

#include <filesystem>
#include <string>

#include "orchestrator/debugging/debug_request.h"
#include "orchestrator/evidence/run_events.h"
#include "proxy/wire/result.h"

namespace debugging {

struct Recording {
  std::filesystem::path folder{};
  evidence::RunStarted started{};
  raft::Time start{};
  raft::Duration length{};  // until its end, or its last line if it was cut short
};

// Fails unless the folder has a simulated run.
squall::Result<Recording> read_recording(const std::filesystem::path& folder);

struct Stop {
  raft::Duration at{};  // nothing that happens at this time has happened yet
  raft::NodeId node{};
  std::string reason{};  // "just before history.jsonl:10"; empty for a plain time
};

squall::Result<Stop> choose_stop(const Request& request, const Recording& recording);

// "5.824400 s"
std::string time_text(raft::Duration time);

}  // namespace debugging
