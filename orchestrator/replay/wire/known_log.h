// SPDX-License-Identifier: Apache-2.0
// What messages have shown of one log: for each term, the lowest and the highest index that is
// known to have it. Terms never decrease along a log, so all entries between these have that term
// too.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>

#include "node/protocol/wire_message.h"

namespace replay::wire {

// Of an entry. The log that ends at the greater position is more up-to-date (section 5.4.1).
struct Position {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  friend auto operator<=>(const Position&, const Position&) = default;
};

inline std::optional<Position> position_in(const node::WireMessage& message) {
  if (!message.log_index || !message.log_term) return std::nullopt;
  return Position{*message.log_term, *message.log_index};
}

// Calls visit(position, entry) for each entry of a message that tells their indexes.
template <class Visit>
void for_each_entry(const node::WireMessage& message, const Visit& visit) {
  if (!message.log_index) return;
  std::uint64_t index = *message.log_index;
  for (const node::WireEntry& entry : message.entries)
    visit(Position{entry.term, ++index}, entry);
}

class KnownLog {
 public:
  void add(Position entry);
  // The entries of a leader's message, and the one before them.
  void add(const node::WireMessage& message);
  void add_prefix(const KnownLog& other, std::uint64_t last_index);

  // The last known entry up to this index; {0, 0} if there is none.
  Position last_up_to(std::uint64_t index) const;
  // Precondition: the leader of the entry's term has created it.
  bool has(Position entry) const;
  // A known entry which proves that the log lacks this one.
  std::optional<Position> conflict_with(Position entry) const;

 private:
  struct Range {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
  };
  std::map<std::uint64_t, Range> terms_;
};

}  // namespace replay::wire
