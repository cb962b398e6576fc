// SPDX-License-Identifier: Apache-2.0
// How the network carries a server's packet. The id of its envelope has that above kCarriageShift.
#pragma once

#include <cstdint>

#include "proxy/wire/envelope.h"

namespace proxy {

enum class Carriage : std::uint8_t {
  plain,
  // A segment that its receiver may still lack when the sender's node ends. It bypasses the rules,
  // because the receiver's host only keeps it (node/hosts/server/packets/flows.h).
  remains,
  // Such a segment, which that host sends to itself in the name of the dead node. The rules apply.
  retransmitted_remains,
  // A driver runs in its node's network, but the faults between nodes are not aimed at it. This
  // is its SYN or its data for another node. Only a delay that names its port applies. If the link
  // is cut, the connection is refused, so that the driver turns to a node on its own side.
  request_of_driver,
  // Any other packet of such a connection. Only such a delay applies.
  of_driver,
};

inline constexpr unsigned kCarriageShift = 48;

inline Carriage carriage_of(const Envelope& envelope) {
  const MessageId number = envelope.id >> kCarriageShift;
  const bool is_known = number <= static_cast<MessageId>(Carriage::of_driver);
  return envelope.ports != Ports{} && is_known ? static_cast<Carriage>(number) : Carriage::plain;
}

inline void set_carriage(Envelope& envelope, Carriage carriage) {
  envelope.id &= (MessageId{1} << kCarriageShift) - 1;
  envelope.id |= static_cast<MessageId>(carriage) << kCarriageShift;
}

}  // namespace proxy
