// SPDX-License-Identifier: Apache-2.0
#include "node/client/sockets.h"

#include <cerrno>

#include <sys/socket.h>

namespace node::client {

proxy::Descriptor Sockets::open() {
  return {::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), "socket"};
}

int Sockets::connect(int socket, const sockaddr_in& peer) {
  return ::connect(socket, reinterpret_cast<const sockaddr*>(&peer), sizeof peer) == 0 ? 0 : errno;
}

int Sockets::listen(int socket) {
  return ::listen(socket, 1) == 0 ? 0 : errno;
}

proxy::Descriptor Sockets::accept(int listener) {
  const int caller = ::accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  return caller < 0 ? proxy::Descriptor() : proxy::Descriptor(caller, "accept");
}

}  // namespace node::client
