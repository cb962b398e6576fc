// SPDX-License-Identifier: Apache-2.0
// Measures how exactly squall-proxy keeps the delays that a fault rule asks for.
#pragma once

#include <cstddef>

namespace benchmark {

struct Lateness {
  double p50 = 0;  // microseconds from the moment at which a message is due to its arrival
  double p99 = 0;
  std::size_t in_flight = 0;  // messages that the proxy kept at the same time
};

// Two ways to have 100,000 messages of 64 bytes in flight.
enum class DelayLoad {
  parked,  // they wait for minutes, and 2,000 others a second are delayed by 20 ms
  flood,   // 100,000 a second, in bursts of 50, are delayed by one second
};
Lateness lateness(DelayLoad load);

}  // namespace benchmark
