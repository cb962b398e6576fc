// SPDX-License-Identifier: Apache-2.0
// Figure 2 as a table: each message, in each role, with an older, the same or a newer term. A cell
// is a coverage point, such as `append_entries_reply.leader_older`.
#pragma once

#include <array>
#include <span>
#include <string>

#include "node/protocol/wire_message.h"
#include "orchestrator/catalog/points.h"

namespace checks {

inline constexpr std::array kRowsOfHandlers{
    node::WireType::request_vote,     node::WireType::request_vote_reply,
    node::WireType::append_entries,   node::WireType::append_entries_reply,
    node::WireType::install_snapshot, node::WireType::install_snapshot_reply};
inline constexpr std::array kRolesOfHandlers{raft::Role::follower, raft::Role::candidate,
                                             raft::Role::leader};
inline constexpr std::array<std::string_view, 3> kAgeNames{"older", "same", "newer"};
inline constexpr std::size_t kCellsInRow = kRolesOfHandlers.size() * kAgeNames.size();
static_assert(kCellCount == kRowsOfHandlers.size() * kCellsInRow);

struct Cell {
  Point point;
  node::WireType message;
  raft::Role role;
  Age age;
  std::string id;
  std::string text;

  // A term has only one leader.
  bool can_occur() const;
};

// By row, then by role, then by age.
std::span<const Cell> all_cells();

// A heartbeat counts as an append, and a pre-candidate as a candidate. Null for the messages that
// the paper does not have, and if the cell cannot occur.
const Cell* cell_of(node::WireType message, std::uint64_t term, raft::Role receiver,
                    std::uint64_t receivers_term);

}  // namespace checks
