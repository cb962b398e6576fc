// SPDX-License-Identifier: Apache-2.0
// The counts of messages by outcome. Each message and each copy of one has exactly one outcome, so
//   sent + duplicated = delivered + dropped + in flight
// holds at any time for each link, for each message type and for all messages. At the end, no
// message is in flight.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/wire/envelope.h"
#include "proxy/wire/json.h"

namespace proxy {

// What the network does with a message.
enum class Fate : std::uint8_t {
  forwarded,  // given to its receiver
  delayed,
  held,        // until the scenario releases it
  duplicated,  // a new copy follows it
  corrupted,   // the receiver gets it with wrong bits
  dropped,
};

enum class DropReason : std::uint8_t {
  loss,               // a loss rule
  partition,          // a partition cut the link before or while the message was in flight
  peer_down,          // the receiver's process does not run
  stale_incarnation,  // from or to a process that has ended
  backpressure,       // the queue to the receiver is full: it does not read
  malformed,          // not a frame, or not between two nodes of this cluster
  queue_full,         // the network holds too many messages
  shutdown,           // in flight when the proxy stopped
  overflow,           // the queue of a bandwidth rule is full
  limit_data,         // as many bytes as a limit_data rule allows have passed
};
inline constexpr std::size_t kDropReasons = 10;
std::string_view drop_reason_name(DropReason reason);
std::optional<DropReason> drop_reason_from(std::string_view name);

// Messages and the bytes of their whole frames, with envelopes.
struct Count {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;

  void add(std::uint64_t size) {
    ++messages;
    bytes += size;
  }
  // Throws std::logic_error if more is removed than was added.
  void remove(std::uint64_t size) {
    if (messages == 0 || bytes < size)
      throw std::logic_error("the outcome of a message was counted twice");
    --messages;
    bytes -= size;
  }
  void operator+=(const Count& other);
  friend bool operator==(const Count&, const Count&) = default;
};

struct Outcomes {
  Count sent;
  Count duplicated;  // copies that the network made
  Count delivered;
  Count in_flight;
  std::array<Count, kDropReasons> dropped{};  // by DropReason

  Count dropped_in_all() const;
  bool balanced() const;
  void operator+=(const Outcomes& other);
  friend bool operator==(const Outcomes&, const Outcomes&) = default;
};

struct LinkSum {
  Address src{};
  Address dst{};
  Outcomes outcomes;
  friend bool operator==(const LinkSum&, const LinkSum&) = default;
};

struct TypeSum {
  MessageType type = MessageType::absent;
  MessageKind kind = MessageKind::one_way;
  Outcomes outcomes;
  friend bool operator==(const TypeSum&, const TypeSum&) = default;
};

// `matched` counts the messages that the rule applied to, `affected` those whose fate it changed:
// one log line for each names the rule. A fault that matched no message has tested nothing.
struct RuleSum {
  std::string rule;
  std::uint64_t matched = 0;
  std::uint64_t affected = 0;
  std::uint64_t held = 0;  // messages that it keeps now, if it is a hold rule; see traffic.h
  friend bool operator==(const RuleSum&, const RuleSum&) = default;
};

// Without links and types that had no messages. Links are sorted by (src, dst), types by
// (type, kind); rules are in the order in which they were first added.
struct Sums {
  std::vector<LinkSum> links;
  std::vector<TypeSum> types;
  std::vector<RuleSum> rules;
  Count malformed;  // they belong to no link; total() counts them as sent and dropped

  // All links and the malformed messages.
  Outcomes total() const;
  // Whether each link and type balances, and links and types add up to the same counts.
  bool balanced() const;
  friend bool operator==(const Sums&, const Sums&) = default;
};

// Appends the fields sent, duplicated, delivered, in_flight and dropped to an open object:
// "sent":{"messages":2,"bytes":90},...,"dropped":{"loss":{...}}, with the reasons that occurred.
void append_outcomes(JsonLine& line, const Outcomes& outcomes);

}  // namespace proxy
