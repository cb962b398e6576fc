// SPDX-License-Identifier: Apache-2.0
// One request and its reply as bytes on a connection, for each protocol of a client. The functions
// throw rpc::Undecodable if the server breaks the protocol.
#pragma once

#include <stdexcept>
#include <utility>

#include "node/client/reply.h"

namespace node::client {

// The server has certainly not executed the request.
struct Unsent : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Exchange {
 public:
  virtual ~Exchange() = default;

  virtual void begin(const Request& request) { unsent_ = request.bytes; }
  // The bytes to send now.
  virtual std::string take_output() { return std::exchange(unsent_, {}); }
  // Both return the reply once it is whole.
  virtual std::optional<Reply> on_bytes(std::string_view bytes) = 0;
  virtual std::optional<Reply> on_close() { return std::nullopt; }
  // After a reply on a bare socket: whether further bytes came with it.
  virtual bool has_surplus() const { return false; }
  // After a reply: whether the connection can take another request.
  virtual bool is_reusable() const { return false; }

 private:
  std::string unsent_;
};

std::unique_ptr<Exchange> exchange_for(Request::Protocol protocol, const RequestTemplates& client);
std::unique_ptr<Exchange> grpc_exchange(const RequestTemplates& client);

}  // namespace node::client
