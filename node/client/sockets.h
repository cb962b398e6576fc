// SPDX-License-Identifier: Apache-2.0
// The client's TCP sockets, none of which blocks. This class uses the network of its own process.
// The simulator derives one for the network of a node, in which the kernel must not choose a port.
#pragma once

#include <exception>
#include <string>
#include <utility>

#include <netinet/in.h>

#include "proxy/edge/descriptor.h"

namespace node::client {

class Sockets {
 public:
  // A failure of squall's. It is no std::runtime_error, which would count against the server.
  struct Broken : std::exception {
    explicit Broken(std::string why) : cause(std::move(why)) {}
    const char* what() const noexcept override { return cause.c_str(); }

    std::string cause;
  };

  virtual ~Sockets() = default;

  // Throws std::system_error, or Broken.
  virtual proxy::Descriptor open();
  // These two return 0 or an errno.
  virtual int connect(int socket, const sockaddr_in& peer);
  virtual int listen(int socket);
  // None if nobody has connected.
  virtual proxy::Descriptor accept(int listener);
};

}  // namespace node::client
