// SPDX-License-Identifier: Apache-2.0
#include "tests/servers/raft_server/connection.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "node/encoding/little_endian.h"
#include "proxy/wire/envelope.h"

namespace raft_server {
namespace {

constexpr std::size_t kLengthBytes = 4;
constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

void turn_on(const proxy::Descriptor& socket, int level, int option) {
  const int on = 1;
  if (::setsockopt(socket.get(), level, option, &on, sizeof on) != 0)
    throw std::system_error(errno, std::generic_category(), "setsockopt");
}

// Accepted sockets inherit TCP_NODELAY from their listener.
proxy::Descriptor open_socket() {
  proxy::Descriptor socket(::socket(AF_INET, SOCK_STREAM | kSocketFlags, 0), "socket");
  turn_on(socket, IPPROTO_TCP, TCP_NODELAY);
  return socket;
}

sockaddr_in endpoint_of(Address address, std::uint16_t port) {
  sockaddr_in endpoint{};
  endpoint.sin_family = AF_INET;
  endpoint.sin_addr.s_addr = htonl(address);
  endpoint.sin_port = htons(port);
  return endpoint;
}

bool may_work_later() {
  return errno == EAGAIN || errno == EINTR;
}

}  // namespace

void Poll::wait(std::optional<std::chrono::microseconds> timeout) {
  constexpr std::int64_t kPerSecond = 1'000'000;
  const std::int64_t micros = timeout ? std::max<std::int64_t>(timeout->count(), 0) : 0;
  const timespec limit{micros / kPerSecond, micros % kPerSecond * 1000};
  if (::ppoll(watched_.data(), watched_.size(), timeout ? &limit : nullptr, nullptr) < 0 &&
      errno != EINTR)
    throw std::system_error(errno, std::generic_category(), "ppoll");
}

bool Poll::has(int descriptor, int events) const {
  return std::ranges::any_of(watched_, [&](const pollfd& one) {
    return one.fd == descriptor && (one.revents & events) != 0;
  });
}

Connection Connection::to(Address address, std::uint16_t port) {
  Connection connection(open_socket());
  const sockaddr_in peer = endpoint_of(address, port);
  if (::connect(connection.socket_.get(), reinterpret_cast<const sockaddr*>(&peer), sizeof peer) !=
      0) {
    connection.is_connecting_ = errno == EINPROGRESS;
    connection.is_broken_ = !connection.is_connecting_;
  }
  return connection;
}

void Connection::queue(std::string_view frame) {
  node::append_u32(unsent_, static_cast<std::uint32_t>(frame.size()));
  unsent_ += frame;
}

void Connection::flush() {
  if (unsent_.empty() || is_connecting_ || is_broken_) return;
  const ssize_t sent = ::send(socket_.get(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
  if (sent < 0) {
    is_broken_ = !may_work_later();
    return;
  }
  unsent_.erase(0, static_cast<std::size_t>(sent));
}

void Connection::watch(Poll& poll) const {
  const bool wants_to_write = is_connecting_ || !unsent_.empty();
  poll.add(socket_.get(), wants_to_write ? POLLIN | POLLOUT : POLLIN);
}

// A refused or reset connection is readable, and the read fails.
std::vector<std::string> Connection::receive(const Poll& poll) {
  if (poll.is_writable(socket_.get())) is_connecting_ = false;
  if (!poll.is_readable(socket_.get())) return {};
  read_some();
  std::vector<std::string> frames;
  std::string_view rest = unread_;
  while (rest.size() >= kLengthBytes) {
    const std::size_t length = node::ByteReader(rest).u32();
    if (length > proxy::kMaxFrame) is_broken_ = true;
    if (rest.size() - kLengthBytes < length) break;
    frames.emplace_back(rest.substr(kLengthBytes, length));
    rest.remove_prefix(kLengthBytes + length);
  }
  unread_.erase(0, unread_.size() - rest.size());
  return frames;
}

void Connection::read_some() {
  std::array<char, 1 << 16> buffer{};
  const ssize_t got = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
  if (got > 0) {
    unread_.append(buffer.data(), static_cast<std::size_t>(got));
  } else if (got == 0 || !may_work_later()) {
    is_broken_ = true;
  }
}

Listener::Listener(Address address, std::uint16_t port) : socket_(open_socket()) {
  turn_on(socket_, SOL_SOCKET, SO_REUSEADDR);
  const sockaddr_in own = endpoint_of(address, port);
  if (::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0 ||
      ::listen(socket_.get(), SOMAXCONN) != 0)
    throw std::system_error(errno, std::generic_category(), "listen on " + std::to_string(port));
}

std::optional<Listener::Caller> Listener::accept(const Poll& poll) {
  if (!poll.is_readable(socket_.get())) return std::nullopt;
  sockaddr_in peer{};
  socklen_t size = sizeof peer;
  const int accepted =
      ::accept4(socket_.get(), reinterpret_cast<sockaddr*>(&peer), &size, kSocketFlags);
  if (accepted < 0 && (may_work_later() || errno == ECONNABORTED)) return std::nullopt;
  return Caller{ntohl(peer.sin_addr.s_addr), Connection(proxy::Descriptor(accepted, "accept"))};
}

}  // namespace raft_server
