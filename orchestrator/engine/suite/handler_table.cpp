// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/handler_table.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/check_traits.h"

namespace engine {

HandlerTable HandlerTable::of(const RunRecords& runs) {
  HandlerTable table;
  bool has_aimed = false;
  for (const checks::Cell& cell : checks::all_cells()) {
    bool is_reached = false;
    bool is_avoided = false;
    for (const RunRecord& run : runs) {
      const bool aims = run.figures.named[cell.point] > 0;
      has_aimed = has_aimed || aims;
      is_reached = is_reached || run.figures.reached[cell.point] > 0;
      is_avoided = is_avoided || (aims && run.figures.is_skipped &&
                                  checks::is_about(run.check, checks::about::kPoints));
    }
    const State otherwise = is_avoided || !cell.can_occur() ? kImpossible : kNotReached;
    table.states.push_back(is_reached ? kReached : otherwise);
  }
  return has_aimed ? table : HandlerTable{};
}

std::string HandlerTable::score() const {
  return fmt::format("{} of {} possible cases reached", std::ranges::count(states, kReached),
                     std::ssize(states) - std::ranges::count(states, kImpossible));
}

std::vector<std::vector<std::string>> HandlerTable::rows() const {
  if (states.empty()) return {};
  std::vector<std::vector<std::string>> all{{"message"}};
  for (const auto& [cell, state] : std::views::zip(checks::all_cells(), states)) {
    const std::string_view message = words_of(cell.message).at(std::to_underlying(cell.message));
    if (all.back().front() != message) all.push_back({std::string(message)});
    all.back().emplace_back(kSigns.at(state));
    if (all.size() == 2)
      all.front().push_back(fmt::format("{}, {} term", raft::name_of(cell.role),
                                        checks::kAgeNames.at(std::to_underlying(cell.age))));
  }
  return all;
}

std::string HandlerTable::text() const {
  if (states.empty()) return {};
  std::string roles = fmt::format("{:<23}", "The receiver is a");
  std::string ages = fmt::format("{:<23}", "The message's term is");
  for (const raft::Role role : checks::kRolesOfHandlers) {
    roles += fmt::format(" {:<17}", raft::name_of(role));
    ages += fmt::format(" {:<5}", fmt::join(checks::kAgeNames, " "));
  }
  const auto as_line = [](std::string line) {
    line.erase(line.find_last_not_of(' ') + 1);
    return line + '\n';
  };
  std::string text = as_line(roles) + as_line(ages);
  for (const std::vector<std::string>& row : rows() | std::views::drop(1))
    text += as_line(
        fmt::format("{:<23} {:^5}", row.front(), fmt::join(row | std::views::drop(1), " ")));
  return text + fmt::format("{}\n{}.\n", legend_of_handlers(), score());
}

std::string legend_of_handlers() {
  std::vector<std::string> parts;
  for (const auto& [sign, name] : std::views::zip(HandlerTable::kSigns, HandlerTable::kNames))
    parts.push_back(fmt::format("{} {}", sign, name));
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace engine
