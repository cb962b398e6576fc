// SPDX-License-Identifier: Apache-2.0
// One request on its way to the server: on a socket, or as a command. It is never sent twice, and
// the destructor cancels it.
#pragma once

#include <vector>

#include <poll.h>

#include "node/client/exchange.h"
#include "node/client/sockets.h"
#include "raft/assert.h"

namespace node::client {

class Attempt {
 public:
  virtual ~Attempt() = default;

  // Its descriptors; -1 where it has none.
  virtual std::array<pollfd, 2> waits() const = 0;
  // Does what it can without blocking. Returns the reply once it is whole. Throws Unsent, or
  // another std::runtime_error if the request may have taken effect.
  virtual std::optional<Reply> advance() = 0;
  // After a reply: whether the server has sent more.
  virtual bool has_surplus() const { return false; }
  // After a reply: whether its connection can take this request.
  virtual bool can_take(const Request& /*request*/) const { return false; }
  virtual bool is_reusable() const { return false; }
  // Precondition: can_take(). Throws as advance() does.
  virtual void reuse_for(const Request& /*request*/) { RAFT_ASSERT(false); }
};

// Throws as advance() does. With `reply_port`, the server answers by connecting to that.
std::unique_ptr<Attempt> begin_attempt(const RequestTemplates& client, Sockets& sockets,
                                       const Request& request,
                                       std::optional<std::uint16_t> reply_port);

}  // namespace node::client
