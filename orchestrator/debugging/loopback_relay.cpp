// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/loopback_relay.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/hosts/server/packets/packet.h"

namespace debugging {
namespace {

// `attach` is bind or connect. Returns -1 if it fails.
int socket_with(int (*attach)(int, const sockaddr*, socklen_t), std::uint32_t ip,
                std::uint16_t port) {
  const sockaddr_in address{AF_INET, htons(port), {htonl(ip)}, {}};
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int on = 1;
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (attach(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
    return socket;
  ::close(socket);
  return -1;
}

}  // namespace

LoopbackRelay::LoopbackRelay(std::uint32_t address, std::vector<std::uint16_t> ports)
    : address_(address),
      ports_(std::move(ports)),
      watched_(2 * kMaxConnections + ports_.size() + 1, {-1, POLLIN, 0}) {}

void LoopbackRelay::listen() noexcept {
  for (std::size_t i = 0; i < ports_.size(); ++i) {
    const int listener = socket_with(::bind, INADDR_LOOPBACK, ports_[i]);
    if (::listen(listener, SOMAXCONN) == 0) watched_[2 * kMaxConnections + i].fd = listener;
  }
}

void LoopbackRelay::accept(std::size_t listener) noexcept {
  const int client = ::accept4(watched_[listener].fd, nullptr, nullptr, SOCK_CLOEXEC);
  for (std::size_t end = 0; client >= 0 && end < 2 * kMaxConnections; end += 2) {
    if (watched_[end].fd != -1) continue;
    const int server = socket_with(::connect, address_, ports_[listener - 2 * kMaxConnections]);
    if (server < 0) break;
    watched_[end] = {client, POLLIN, 0};
    watched_[end + 1] = {server, POLLIN, 0};
    return;
  }
  ::close(client);
}

// An end that has nothing more to read is watched only for errors, until the other is done too.
void LoopbackRelay::copy(std::size_t from) noexcept {
  pollfd& source = watched_[from];
  pollfd& target = watched_[from ^ 1];
  std::array<char, 1 << 14> bytes{};
  const ssize_t size = ::read(source.fd, bytes.data(), bytes.size());
  if (size > 0 &&
      ::send(target.fd, bytes.data(), static_cast<std::size_t>(size), MSG_NOSIGNAL) == size)
    return;
  if (size == 0 && source.events != 0 && target.events != 0) {
    ::shutdown(target.fd, SHUT_WR);
    source.events = 0;
    return;
  }
  for (pollfd* end : {&source, &target}) {
    ::close(end->fd);
    *end = {-1, POLLIN, 0};
  }
}

void LoopbackRelay::run_until(int done) noexcept {
  watched_.back().fd = done;
  while (::poll(watched_.data(), watched_.size(), -1) > 0 && watched_.back().revents == 0) {
    for (std::size_t i = 0; i + 1 < watched_.size(); ++i) {
      if (watched_[i].revents != 0) i < 2 * kMaxConnections ? copy(i) : accept(i);
    }
  }
}

}  // namespace debugging
