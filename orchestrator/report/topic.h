// SPDX-License-Identifier: Apache-2.0
// The subject of an event. In a timeline each has its name and its colour, and can be chosen by it.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace report {

enum class Topic : std::uint8_t {
  start,   // start, recovery and stop of a node
  timer,   // an election timeout
  term,    // a new term; follower or candidate in it
  vote,    // granted or denied
  leader,  // a leader begins or ends, a configuration, a leadership transfer
  log,     // entries appended, rejected or removed; replication to a peer
  commit,  // entries committed and applied, reads served
  disk,    // writes that became durable, snapshots
  error,   // an impossible message, a late wake-up
  fault,   // a fault, a kill, a restart: drawn across the page
  step,    // the scenario's steps and the outcomes of its expectations
  client,  // an operation begins or ends
  net,     // a message between nodes
  output,  // a line of a program's stderr
};

Topic topic_of(const evidence::NodeEvent& event);
Topic topic_of(const evidence::FaultEvent& event);

std::string_view name_of(Topic topic);
std::optional<Topic> topic_from(std::string_view name);
std::vector<std::string_view> topic_names();

// The ANSI sequence that switches the topic's colour on; kPlain switches it off.
const char* colour_of(Topic topic);
inline constexpr const char* kPlain = "\x1b[0m";

}  // namespace report
