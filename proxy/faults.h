// SPDX-License-Identifier: Apache-2.0
// The faults of the network: the parameters of each. effect.h has its effect on one message.
// CONTRIBUTING.md has the recipe for a new one.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <variant>

#include "proxy/wire/envelope.h"
#include "proxy/wire/parameters.h"

namespace proxy {

// A moment: microseconds since the origin of the monotonic clock (virtual in a simulation).
using Time = std::chrono::microseconds;
using Duration = std::chrono::microseconds;

inline constexpr Duration kMaxDelay = std::chrono::hours(1);
inline constexpr std::uint64_t kMaxBytes = 1'000'000'000'000;

// How the latency of a delay varies. A latency below 0 becomes 0.
//   constant     always latency
//   uniform      evenly between latency - jitter and latency + jitter
//   normal       mean latency, standard deviation jitter
//   pareto       the same, but skewed: most messages a little early, a few very late (shape 3)
//   exponential  mean latency; no jitter
enum class Distribution : std::uint8_t { constant, uniform, normal, pareto, exponential };
constexpr std::array<std::string_view, 5> words_of(Distribution) {
  return {"constant", "uniform", "normal", "pareto", "exponential"};
}

// Holds each message back. With jitter, messages overtake each other. When the fault ends,
// messages in flight keep their latency, so that later ones overtake them, too.
struct Delay {
  Duration latency{};
  Duration jitter{};
  Distribution distribution = Distribution::uniform;
  // Between the latencies of successive messages on a link. It changes neither their distribution
  // nor, at 0, anything.
  double correlation = 0;  // percent

  static constexpr std::string_view kName = "delay";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("delay packets", "latency: 20ms..200ms, with: [$links, $lasting]");
  static constexpr auto parameters() {
    return std::tuple(squall::required("latency", &Delay::latency, Duration(1), kMaxDelay)
                          .as(squall::KeyRole::pressure),
                      squall::optional("jitter", &Delay::jitter, Duration(0), kMaxDelay)
                          .as(squall::KeyRole::amount),
                      squall::optional("distribution", &Delay::distribution),
                      squall::optional("correlation", &Delay::correlation, 0, 100));
  }
  std::optional<squall::Contradiction> contradiction() const;
  friend bool operator==(const Delay&, const Delay&) = default;
};

// Loses messages with this probability: independently of each other, or in bursts of this mean
// length (the model of Gilbert and Elliott, whose bad state loses all messages and whose good state
// loses none).
struct Loss {
  double percent = 0;
  std::uint64_t burst = 0;  // messages; 0: independently

  static constexpr std::string_view kName = "loss";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("drop packets", "percent: 10..60, with: [$links, $lasting]");
  static constexpr auto parameters() {
    return std::tuple(
        squall::required("percent", &Loss::percent, 0, 100).as(squall::KeyRole::amount),
        squall::optional("burst", &Loss::burst, 1, 1'000'000));
  }
  std::optional<squall::Contradiction> contradiction() const;
  friend bool operator==(const Loss&, const Loss&) = default;
};

// Delivers some messages twice. The copy follows the message after `latency`.
struct Duplicate {
  double percent = 0;
  Duration latency{};

  static constexpr std::string_view kName = "duplicate";
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::messages,
      squall::Lasts::until_healed,
      squall::NodeImpact::none,
      squall::FaultNeed::duplicate_detection,
      {"duplicate packets", "percent: 30..100, with: [$links, $lasting]"}};
  static constexpr auto parameters() {
    return std::tuple(
        squall::required("percent", &Duplicate::percent, 0, 100).as(squall::KeyRole::amount),
        squall::optional("latency", &Duplicate::latency, Duration(0), kMaxDelay)
            .as(squall::KeyRole::pressure));
  }
  friend bool operator==(const Duplicate&, const Duplicate&) = default;
};

// Lets some messages overtake the earlier ones on their link: it holds each message back for
// `latency`, but every `gap`th message passes at once with this probability, as in tc-netem.
struct Reorder {
  double percent = 0;
  std::uint64_t gap = 1;
  Duration latency = std::chrono::milliseconds(10);

  static constexpr std::string_view kName = "reorder";
  static constexpr squall::FaultTraits kTraits = squall::of_messages(
      "reorder packets", "percent: 30..80, latency: 30ms..300ms, with: [$links, $lasting]");
  static constexpr auto parameters() {
    return std::tuple(
        squall::required("percent", &Reorder::percent, 0, 100).as(squall::KeyRole::amount),
        squall::optional("gap", &Reorder::gap, 1, 1'000'000),
        squall::optional("latency", &Reorder::latency, Duration(1), kMaxDelay)
            .as(squall::KeyRole::pressure));
  }
  friend bool operator==(const Reorder&, const Reorder&) = default;
};

// Flips three bits in the payload or the checksum of some messages. The checksum detects any three
// wrong bits, so that the receiver discards the message.
struct Corrupt {
  double percent = 0;

  static constexpr std::string_view kName = "corrupt";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("corrupt packets", "percent: 10..30, with: [$links, $lasting]");
  static constexpr auto parameters() {
    return std::tuple(
        squall::required("percent", &Corrupt::percent, 0, 100).as(squall::KeyRole::amount));
  }
  friend bool operator==(const Corrupt&, const Corrupt&) = default;
};

// Makes each link slow: a message waits until the earlier ones have passed. If more than
// `queue_bytes` would wait, the message is lost; a message of any size may enter an empty queue.
struct Bandwidth {
  std::uint64_t bytes_per_second = 1;
  std::uint64_t queue_bytes = 100'000;

  static constexpr std::string_view kName = "bandwidth";
  static constexpr squall::FaultTraits kTraits = squall::of_messages(
      "limit the bandwidth", "bytes_per_second: 2000..20000, with: [$links, $lasting]");
  static constexpr auto parameters() {
    return std::tuple(
        squall::required("bytes_per_second", &Bandwidth::bytes_per_second, 1, kMaxBytes),
        squall::optional("queue_bytes", &Bandwidth::queue_bytes, 1, 1'000'000'000));
  }
  friend bool operator==(const Bandwidth&, const Bandwidth&) = default;
};

// Closes each link once so many bytes have passed: later messages are lost until the fault ends.
struct LimitData {
  std::uint64_t bytes = 0;

  static constexpr std::string_view kName = "limit_data";
  static constexpr squall::FaultTraits kTraits = squall::of_messages(
      "after a number of bytes, drop all packets", "bytes: 200..1000, with: [$links, $lasting]");
  static constexpr auto parameters() {
    return std::tuple(squall::required("bytes", &LimitData::bytes, 1, kMaxBytes));
  }
  friend bool operator==(const LimitData&, const LimitData&) = default;
};

// Makes each link stall and then burst: a message that finds the link free blocks it for `stall`,
// and all messages that come until then arrive together at the end.
struct Clog {
  Duration stall{};

  static constexpr std::string_view kName = "clog";
  static constexpr squall::FaultTraits kTraits = squall::of_messages(
      "from time to time, stall packets", "stall: 100ms..400ms, with: [$links, $lasting]");
  static constexpr auto parameters() {
    return std::tuple(squall::required("stall", &Clog::stall, Duration(1), kMaxDelay)
                          .as(squall::KeyRole::amount));
  }
  friend bool operator==(const Clog&, const Clog&) = default;
};

// Keeps messages until the scenario releases them, in an order that it chooses. When the fault
// ends, the remaining ones go in the order in which they came.
struct Hold {
  static constexpr std::string_view kName = "hold";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("until the fault ends, hold back packets", "with: [$links, $lasting]");
  static constexpr auto parameters() { return std::tuple(); }
  friend bool operator==(const Hold&, const Hold&) = default;
};

// The unreliable network of the MIT 6.5840 labs (labrpc): a request is late by 0 to 26 ms, and 10%
// of requests and 10% of replies are lost.
struct Unreliable {
  static constexpr std::string_view kName = "unreliable";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("drop and briefly delay packets", "with: $lasting");
  static constexpr auto parameters() { return std::tuple(); }
  friend bool operator==(const Unreliable&, const Unreliable&) = default;
};

// The long reordering of the same labs: two of three replies are late by 200 ms to 2.2 s, short
// times being more frequent.
struct LongReordering {
  static constexpr std::string_view kName = "long_reordering";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("delay replies for up to two seconds", "with: $lasting");
  static constexpr auto parameters() { return std::tuple(); }
  friend bool operator==(const LongReordering&, const LongReordering&) = default;
};

// Cuts the links that its rule names: drops each message that enters them. Messages in flight on
// them are dropped, too, or still delivered.
struct Partition {
  enum class InFlight : std::uint8_t { cut, deliver };
  friend constexpr std::array<std::string_view, 2> words_of(InFlight) { return {"cut", "deliver"}; }
  InFlight in_flight = InFlight::cut;

  static constexpr std::string_view kName = "partition";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("partition the network:", "isolate: $victim, with: $lasting");
  static constexpr auto parameters() {
    return std::tuple(squall::optional("in_flight", &Partition::in_flight));
  }
  friend bool operator==(const Partition&, const Partition&) = default;
};

template <class... More>
using Faults = std::variant<Delay, Loss, Duplicate, Reorder, Corrupt, Bandwidth, LimitData, Clog,
                            Hold, Unreliable, LongReordering, More...>;
// Faults that a scenario applies to all messages between some nodes.
using MessageFault = Faults<>;
using Fault = Faults<Partition>;

}  // namespace proxy
