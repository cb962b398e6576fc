// SPDX-License-Identifier: Apache-2.0
// What a fault of the network does to one message. faults.cpp decides it. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "proxy/faults.h"
#include "proxy/random.h"
#include "proxy/sums.h"
#include "proxy/wire/envelope.h"

namespace proxy {

// The effect of a fault on one message. A dropped message has no other effect.
struct Effect {
  std::optional<DropReason> dropped{};
  Duration delay{};
  bool holds = false;              // until the scenario releases the message
  std::optional<Duration> copy{};  // a second one arrives this much later
  std::uint64_t damage = 0;        // chooses the bits that flip; 0: none

  bool any() const { return dropped || delay > Duration::zero() || holds || copy || damage != 0; }
  friend bool operator==(const Effect&, const Effect&) = default;
};

// What a fault remembers of one link, from its begin to its end.
struct LinkMemory {
  std::uint64_t messages = 0;             // that the fault applied to
  std::uint64_t bytes = 0;                // limit_data: that passed
  std::chrono::nanoseconds busy_until{};  // bandwidth, clog: the link is free from then on
  double normal = 0;                      // delay: the last random number, for the correlation
  std::uint64_t since_overtaking = 0;     // reorder: messages
  bool losing = false;                    // loss: the last message was lost
};

// A message that meets a fault.
struct Passage {
  const Envelope& envelope;
  std::uint64_t bytes;  // of the whole frame
  Time now;
  Draws draws;
};
Effect effect_of(const Fault& fault, const Passage& message, LinkMemory& memory);

// Flips the bits of a frame that Effect::damage chooses. The envelope in front of the checksum
// remains, so that the frame still reaches its receiver.
void damage_frame(char* frame, std::size_t size, std::uint64_t damage);

}  // namespace proxy
