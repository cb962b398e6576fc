// SPDX-License-Identifier: Apache-2.0
// The Raft of NATS JetStream (server/raft.go), from 2.9 on. A request goes to a subject that names
// its group. Its reply goes to an inbox with a random name, perhaps on another connection, so one
// reader serves all routes of a node.
#pragma once

#include <map>

#include "node/wire/decoders/decoder.h"

namespace node::decoders {

inline constexpr std::string_view kNatsRaftPrefix = "$NRG.";

using NatsVersion = std::array<std::uint32_t, 3>;

struct NatsMessage {
  std::string_view subject;
  std::string_view reply;
  std::string_view payload;
  NatsVersion version{};  // of the sender
};

class NatsRaft {
 public:
  // Nothing for a message beside Figure 2. Throws Undecodable.
  std::optional<WireMessage> read(const NatsMessage& message);

 private:
  struct Inbox {
    std::string group;
    std::uint64_t oldest_term = 0;  // that a reply may still answer
    std::uint64_t newest_term = 0;
    std::uint64_t unanswered_terms = 0;
  };

  std::optional<WireMessage> read_request(const NatsMessage& message);
  std::optional<WireMessage> read_catch_up(const NatsMessage& message);
  std::optional<WireMessage> read_reply(const NatsMessage& message);
  Inbox* find(std::string_view subject);
  Inbox& open(std::string_view subject, const std::string& group);

  // When the first is full, it replaces the second. So only inboxes long out of use are lost.
  std::map<std::string, Inbox, std::less<>> inboxes_, older_inboxes_;
};

}  // namespace node::decoders
