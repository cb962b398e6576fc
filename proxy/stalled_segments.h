// SPDX-License-Identifier: Apache-2.0
// The TCP segments on a link that a rule has selected for the messages in them. The rule must
// select their retransmits too, or those would overtake a message that it holds or delays.
#pragma once

#include <algorithm>
#include <vector>

#include "proxy/wire/envelope.h"

namespace proxy {

class StalledSegments {
 public:
  void add(const Envelope& packet) {
    // A stalled connection stops sending long before its segments are forgotten.
    constexpr std::ptrdiff_t kKept = 2048;
    if (std::ssize(segments_) == 2 * kKept)
      segments_.erase(segments_.begin(), segments_.begin() + kKept);
    segments_.emplace_back(packet.ports, packet.carried);
  }

  bool has_part_of(const Envelope& packet) const {
    const Carried& again = packet.carried;
    return again.size > 0 && std::ranges::any_of(segments_, [&](const auto& segment) {
             const auto& [ports, first] = segment;
             // The differences wrap around, as the sequence numbers do.
             return ports == packet.ports &&
                    (again.seq - first.seq < first.size || first.seq - again.seq < again.size);
           });
  }

 private:
  std::vector<std::pair<Ports, Carried>> segments_;
};

}  // namespace proxy
