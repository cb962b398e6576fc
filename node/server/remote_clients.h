// SPDX-License-Identifier: Apache-2.0
// Clients whose requests pass the network between the nodes, where faults can lose, delay and
// repeat them. A request is a frame of type `client`; its payload is the JSON message that a
// directly connected client sends. The answer takes the same way back. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "node/protocol/clerk_calls.h"
#include "node/protocol/protocol.h"
#include "proxy/wire/envelope.h"
#include "raft/types.h"

namespace node {

// The envelope of a request to this node. `id` numbers the requests of all clients from 1.
inline proxy::Envelope request_envelope(raft::NodeId to, proxy::MessageId id) {
  return {.type = proxy::MessageType::client,
          .kind = proxy::MessageKind::request,
          .src = proxy::kClients,
          .src_incarnation = proxy::Incarnation{1},
          .dst = static_cast<proxy::Address>(to.value),
          .id = id};
}

// The answers of one incarnation of a node.
class RemoteClients {
 public:
  RemoteClients(raft::NodeId self, std::uint32_t incarnation)
      : self_(self), incarnation_(incarnation) {}

  // A request came through the network.
  void note(const ClientRequest& request) { names_.insert(request.client); }

  // The envelope of an answer that takes the same way; nullopt for all other messages.
  std::optional<proxy::Envelope> envelope_of(const FromNode& message) {
    const auto* reply = std::get_if<ClientReply>(&message);
    if (reply == nullptr || !names_.contains(reply->client)) return std::nullopt;
    return proxy::Envelope{.type = proxy::MessageType::client,
                           .kind = proxy::MessageKind::reply,
                           .src = static_cast<proxy::Address>(self_.value),
                           .src_incarnation = static_cast<proxy::Incarnation>(incarnation_),
                           .dst = proxy::kClients,
                           .id = ++last_id_,
                           .in_reply_to = reply->client == kAllClerks ? reply->request : 0};
  }

 private:
  raft::NodeId self_;
  std::uint32_t incarnation_;
  std::set<std::string> names_;
  proxy::MessageId last_id_ = proxy::MessageId{1} << 62;  // above those of the Server's messages
};

}  // namespace node
