// SPDX-License-Identifier: Apache-2.0
// Finds the first reply that shows the value of one write. It proves that the write took effect,
// whatever its own client was told.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "orchestrator/evidence/run_events.h"

namespace report {

struct Sighting {
  bool is_register_write = false;
  bool is_unique = false;  // otherwise a reply with its value may be due to another write
  std::optional<evidence::Operation> reply{};
};

Sighting sighting_of(const std::filesystem::path& run, const std::string& client,
                     std::uint64_t request);

}  // namespace report
