// SPDX-License-Identifier: Apache-2.0
// Finds the runs below a folder.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "proxy/edge/descriptor.h"

namespace engine {

// Links are not followed, so runs/latest adds no second entry.
std::vector<std::filesystem::path> run_folders(const std::filesystem::path& runs);

// The first line of faults.jsonl; nothing if it is missing or damaged.
std::optional<evidence::RunStarted> run_started_in(const std::filesystem::path& folder);

// The newest run without a result; empty if there is none.
std::filesystem::path running_run(const std::filesystem::path& runs);

// The run counts as live while the result is open, and so no longer after a kill -9.
proxy::Descriptor mark_as_live(const std::filesystem::path& folder);
bool is_live(const std::filesystem::path& folder);
// The newest live run that has begun its log, unless RUNS/latest began later. Else that one.
std::filesystem::path current_run(const std::filesystem::path& runs);

}  // namespace engine
