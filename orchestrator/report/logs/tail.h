// SPDX-License-Identifier: Apache-2.0
// Holds back the events of a timeline, so that only the last ones are printed: `--tail`.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "orchestrator/report/logs/timeline.h"

namespace report {

class Tail {
 public:
  // Without a number, all events pass at once.
  Tail(std::optional<std::uint64_t> events, PrintText out) : most_(events), out_(std::move(out)) {}

  bool print(std::string_view event) {
    if (!most_) return out_(event);
    if (!event.empty()) held_.emplace_back(event);
    if (held_.size() > *most_) held_.pop_front();
    return true;
  }

  // Prints the last events so far. Later ones pass at once.
  void release() {
    most_.reset();
    for (const std::string& event : std::exchange(held_, {}))
      out_(event);
  }

 private:
  std::optional<std::uint64_t> most_;
  PrintText out_;
  std::deque<std::string> held_;
};

}  // namespace report
