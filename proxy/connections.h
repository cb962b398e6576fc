// SPDX-License-Identifier: Apache-2.0
// The connections of the ROUTER to which all nodes connect: their names, their processes, and the
// memory that a receiver who does not read may cost.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/edge/sockets.h"
#include "proxy/wire/envelope.h"

namespace proxy {

// The routing ids of the nodes. Each incarnation may have its own, so that no other process takes
// over its connection by using the same id.
class Peers {
 public:
  explicit Peers(std::uint32_t nodes);
  // The node has this id from now on; an empty one stands for its name. Its earlier ids remain
  // known, because their last messages may still arrive.
  void announce(Address node, std::string id);
  const std::string& id_of(Address node) const { return peers_[static_cast<std::size_t>(node)].id; }
  bool has(Address node, std::string_view id) const;

 private:
  struct Peer {
    std::string id;
    bool announced = false;
  };
  std::vector<Peer> peers_;  // by address
  std::map<std::string, Address, std::less<>> earlier_;
};

// Counts the bytes of large messages that wait in libzmq for one receiver. Its queue is limited in
// messages, and 1000 large ones would take gigabytes.
class Backlog {
 public:
  static constexpr std::size_t kMost = std::size_t{64} << 20;  // bytes

  // Whether the message may join the queue. An empty queue takes any message.
  bool has_room(std::size_t bytes) const { return *waiting_ == 0 || *waiting_ + bytes <= kMost; }
  // The same message, which counts until libzmq has sent it.
  zmq::message_t counted(zmq::message_t message);

 private:
  // Shared with the messages in libzmq, which its own thread frees.
  std::shared_ptr<std::atomic<std::size_t>> waiting_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

// Reports each process that connects to a ROUTER, and the end of each connection.
class ConnectionMonitor {
 public:
  struct Event {
    std::string_view state;  // "opened", "closed" or "handshake_failed"
    std::int64_t pid = 0;    // of the other process; 0: unknown
  };
  // Both references outlive this.
  ConnectionMonitor(zmq::context_t& context, zmq::socket_t& router);
  ~ConnectionMonitor();
  ConnectionMonitor(const ConnectionMonitor&) = delete;
  ConnectionMonitor& operator=(const ConnectionMonitor&) = delete;

  // Becomes readable at an event, once next() has returned nullopt. Polling the socket itself would
  // cost four system calls in each turn of the relay.
  int fd() const { return events_.get(zmq::sockopt::fd); }
  // Must be called whenever an event waits: libzmq stops when many of them do.
  std::optional<Event> next();

 private:
  zmq::socket_t& router_;
  zmq::socket_t events_;
  std::map<int, std::int64_t> pids_;  // by file descriptor, of the open connections
};

}  // namespace proxy
