// SPDX-License-Identifier: Apache-2.0
// An event of any file of a run.
#pragma once

#include <string_view>
#include <variant>

#include "orchestrator/evidence/events.h"

namespace report {

// Not null. Valid until its source reads the next event.
using LogEvent = std::variant<const evidence::NodeEvent*, const evidence::FaultEvent*,
                              const evidence::Operation*, const evidence::NetworkEvent*>;

inline raft::Time time_of(const LogEvent& event) {
  return std::visit([](const auto* e) { return e->at; }, event);
}
inline evidence::Where where_of(const LogEvent& event) {
  return std::visit([](const auto* e) { return e->where; }, event);
}

// As in docs/reference/evidence.md.
inline std::string_view name_of_event(const LogEvent& event) {
  if (const auto* operation = std::get_if<const evidence::Operation*>(&event)) {
    return evidence::name_of((*operation)->phase);
  }
  if (const auto* node = std::get_if<const evidence::NodeEvent*>(&event)) return (*node)->name;
  if (const auto* fault = std::get_if<const evidence::FaultEvent*>(&event)) return (*fault)->name;
  return std::get<const evidence::NetworkEvent*>(event)->name;
}

}  // namespace report
