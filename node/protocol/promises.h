// SPDX-License-Identifier: Apache-2.0
// What a system promises its clients. squall fails a run for a broken promise, and measures the
// weaker behaviour that the system documents. Each default is the strongest promise.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace node {

enum class Isolation : std::uint8_t {
  strict_serializable,
  serializable,
  snapshot_isolation,
  read_committed,
};
constexpr std::array<std::string_view, 4> words_of(Isolation) {
  return {"strict_serializable", "serializable", "snapshot_isolation", "read_committed"};
}

// How often a watcher gets an event.
enum class Delivery : std::uint8_t { exactly_once, at_least_once, at_most_once };
constexpr std::array<std::string_view, 3> words_of(Delivery) {
  return {"exactly_once", "at_least_once", "at_most_once"};
}

struct Promises {
  bool fresh_reads = true;      // of a register
  bool fresh_set_reads = true;  // of a set
  bool survives_power_loss = true;
  bool survives_failover = true;
  // False: a write may take effect several times before its answer, even if that is a refusal.
  bool writes_once = true;
  Isolation isolation = Isolation::strict_serializable;
  Delivery events = Delivery::exactly_once;

  // The defaults of these two suit Redis Sentinel and etcd, and released kind files rely on them.
  // Without `survives_failover`, a deposed leader may accept writes for this long.
  std::chrono::microseconds deposed_within = std::chrono::seconds(20);
  // The period of the timer that finds expired leases.
  std::chrono::microseconds expiry_timer = std::chrono::milliseconds(500);

  // A timer of the server that delays its recovery beyond the usual grace.
  std::chrono::microseconds recovers_within{};
  bool leader_resigns = false;  // when it no longer hears a quorum; a kind must say so
  bool fresh_fetches = true;    // false: a removed message may still be delivered for a while
  // A kind must say these two, since many queues promise neither.
  bool queues_keep_order = false;
  bool redelivers_only_after_timeout = false;

  std::vector<std::string> departs_from{};  // the ids of rules of Raft that it breaks on purpose

  // Twice the ten election timeouts that Raft itself gets, since clients must also find the leader.
  std::chrono::microseconds grace(std::chrono::microseconds election_timeout) const {
    return std::max(20 * election_timeout + std::chrono::seconds(2), recovers_within);
  }
  // Whether any way to read may show an older state.
  bool may_lag() const {
    return !fresh_reads || !fresh_set_reads || isolation != Isolation::strict_serializable;
  }
  friend bool operator==(const Promises&, const Promises&) = default;
};

// The promises that a kind makes by a flag, by their keys.
inline constexpr std::array kPromisedFlags{
    std::pair{"leader_resigns", &Promises::leader_resigns},
    std::pair{"queues_keep_order", &Promises::queues_keep_order},
    std::pair{"redelivers_only_after_timeout", &Promises::redelivers_only_after_timeout}};

// The promises that are times, by their keys. A longer time is a weaker promise.
inline constexpr std::array kPromisedTimes{
    std::pair{"deposed_within", &Promises::deposed_within},
    std::pair{"expiry_timer", &Promises::expiry_timer},
    std::pair{"recovers_within", &Promises::recovers_within}};

}  // namespace node
