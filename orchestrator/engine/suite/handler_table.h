// SPDX-License-Identifier: Apache-2.0
// Which cells of Figure 2's table of handlers a suite has reached. Pure.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/catalog/handlers.h"
#include "orchestrator/engine/suite/suite_report.h"

namespace engine {

struct HandlerTable {
  enum State : std::uint8_t { kReached, kImpossible, kNotReached };
  static constexpr std::array<std::string_view, 3> kSigns{"+", "-", "?"};
  static constexpr std::array<std::string_view, 3> kNames{"reached", "impossible for this design",
                                                          "not reached"};

  // Empty unless a run has aimed at a cell. One is impossible if its scenario has met all
  // its premises, and yet the released message has not arrived in that state.
  static HandlerTable of(const RunRecords& runs);

  // "47 of 49 possible cases reached"
  std::string score() const;
  // The first has the headings, and each begins with its message.
  std::vector<std::vector<std::string>> rows() const;
  std::string text() const;

  std::vector<State> states;  // as in checks::all_cells()
};

// "+ reached, - impossible for this design, ? not reached"
std::string legend_of_handlers();

}  // namespace engine
