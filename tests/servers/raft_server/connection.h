// SPDX-License-Identifier: Apache-2.0
// TCP connections that never block. They carry frames: a length of 4 bytes, little-endian, and so
// many bytes.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <poll.h>

#include "proxy/edge/descriptor.h"

namespace raft_server {

using Address = std::uint32_t;  // of IPv4, in the byte order of the host

// The descriptors of one wait, and afterwards their events.
class Poll {
 public:
  void add(int descriptor, short events) { watched_.push_back({descriptor, events, 0}); }
  // Without a timeout, it waits until a descriptor has an event.
  void wait(std::optional<std::chrono::microseconds> timeout);
  bool is_readable(int descriptor) const { return has(descriptor, POLLIN | POLLHUP | POLLERR); }
  bool is_writable(int descriptor) const { return has(descriptor, POLLOUT); }

 private:
  bool has(int descriptor, int events) const;

  std::vector<pollfd> watched_;
};

class Connection {
 public:
  // It does not wait for the handshake. Frames may be queued at once.
  static Connection to(Address address, std::uint16_t port);
  explicit Connection(proxy::Descriptor accepted) : socket_(std::move(accepted)) {}

  void queue(std::string_view frame);
  // Writes as much of the queue as the kernel takes.
  void flush();
  void watch(Poll& poll) const;
  // Returns the frames that are now complete.
  std::vector<std::string> receive(const Poll& poll);

  bool is_connecting() const { return is_connecting_; }
  bool is_broken() const { return is_broken_; }
  std::size_t queued_bytes() const { return unsent_.size(); }

 private:
  void read_some();

  proxy::Descriptor socket_;
  std::string unsent_;
  std::string unread_;
  bool is_connecting_ = false;
  bool is_broken_ = false;
};

class Listener {
 public:
  struct Caller {
    Address address = 0;
    Connection connection;
  };

  // Throws std::system_error.
  Listener(Address address, std::uint16_t port);

  void watch(Poll& poll) const { poll.add(socket_.get(), POLLIN); }
  std::optional<Caller> accept(const Poll& poll);

 private:
  proxy::Descriptor socket_;
};

}  // namespace raft_server
