// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/catalog/handlers.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace checks {

using node::WireType;

bool Cell::can_occur() const {
  return !node::WireMessage{message}.replicates() || role != raft::Role::leader || age != Age::same;
}

std::span<const Cell> all_cells() {
  static const std::vector<Cell> kAll = [] {
    constexpr std::array kTerms{"an older", "its own", "a newer"};
    std::vector<Cell> all;
    for (const WireType message : kRowsOfHandlers) {
      const std::string_view name = words_of(message).at(std::to_underlying(message));
      for (const raft::Role role : kRolesOfHandlers) {
        for (std::size_t age = 0; age < kAgeNames.size(); ++age) {
          all.push_back({static_cast<Point>(kPointCount + all.size()), message, role,
                         static_cast<Age>(age),
                         fmt::format("{}.{}_{}", name, raft::name_of(role), kAgeNames.at(age)),
                         fmt::format("{} of {} term reaches a {}", name, kTerms.at(age),
                                     raft::name_of(role))});
        }
      }
    }
    return all;
  }();
  return kAll;
}

const Cell* cell_of(WireType message, std::uint64_t term, raft::Role receiver,
                    std::uint64_t receivers_term) {
  if (message == WireType::heartbeat) message = WireType::append_entries;
  if (message == WireType::heartbeat_reply) message = WireType::append_entries_reply;
  if (receiver == raft::Role::pre_candidate) receiver = raft::Role::candidate;
  const auto place_in = [](const auto& all, auto one) {
    return static_cast<std::size_t>(std::ranges::find(all, one) - all.begin());
  };
  const std::size_t row = place_in(kRowsOfHandlers, message);
  if (row == kRowsOfHandlers.size()) return nullptr;
  Age age = Age::same;
  if (term != receivers_term) age = term < receivers_term ? Age::older : Age::newer;
  const Cell& cell =
      all_cells()[row * kCellsInRow + place_in(kRolesOfHandlers, receiver) * kAgeNames.size() +
                  std::to_underlying(age)];
  return cell.can_occur() ? &cell : nullptr;
}

}  // namespace checks
