// SPDX-License-Identifier: Apache-2.0
// What the file of a server's kind leaves out, although the suite would find more with it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "orchestrator/scenario/kinds/advice.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace scenario {

struct MissingLine {
  enum class About : std::uint8_t {
    wire,
    clocks,
    snapshots,
    cas,
    deletes,
    sessions,
    posix,
    threshold
  };
  About about{};
  KindLine line;
  std::string condition;  // under which the line is true of a server: "if it has a delete"
  std::string gain;       // "finds deleted keys that return"
};

// The most useful first. Empty for a kind that is no server with clients, or that comes with
// squall.
std::vector<MissingLine> missing_lines(const NodeKind& kind);

// A heading and the first three, with newlines; empty without any.
std::string text_of(const std::vector<MissingLine>& lines);

}  // namespace scenario
