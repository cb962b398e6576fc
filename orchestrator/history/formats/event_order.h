// SPDX-License-Identifier: Apache-2.0
// Reads the events of a history in the order in which they happened. That is the order of the
// lines, unless the events are numbered (:index) and their numbers say otherwise.
#pragma once

#include <functional>
#include <string_view>

#include "orchestrator/history/formats/events.h"
#include "proxy/wire/result.h"

namespace linearizability {

struct EventSink {
  std::function<void()> clear;  // forgets all events; they come again in another order
  std::function<squall::Result<void>(const Event&)> add;
};

// Returns whether the lines had to be sorted. An error begins with its line.
squall::Result<bool> read_in_order(std::string_view text, const EventSink& sink);

}  // namespace linearizability
