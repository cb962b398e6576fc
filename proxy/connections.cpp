// SPDX-License-Identifier: Apache-2.0
#include "proxy/connections.h"

#include <cstring>
#include <utility>

#include <sys/socket.h>

namespace proxy {
namespace {

constexpr const char* kEvents = "inproc://connections";

// A message of libzmq together with the account of its bytes.
struct Counted {
  zmq::message_t message;
  std::shared_ptr<std::atomic<std::size_t>> waiting;
};

void forget(void* /*data*/, void* hint) {
  const std::unique_ptr<Counted> counted(static_cast<Counted*>(hint));
  *counted->waiting -= counted->message.size();
}

std::int64_t pid_behind(int fd) {
  ucred credentials{};
  socklen_t size = sizeof credentials;
  const int failed = ::getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &credentials, &size);
  return failed == 0 ? credentials.pid : 0;
}

}  // namespace

Peers::Peers(std::uint32_t nodes) {
  for (std::uint32_t node = 0; node <= nodes; ++node)
    peers_.push_back({node_name(Address{node})});
}

void Peers::announce(Address node, std::string id) {
  Peer& peer = peers_[static_cast<std::size_t>(node)];
  if (peer.announced) earlier_[peer.id] = node;
  peer = {id.empty() ? node_name(node) : std::move(id), true};
}

bool Peers::has(Address node, std::string_view id) const {
  const auto index = static_cast<std::size_t>(node);
  if (index >= peers_.size()) return false;
  if (peers_[index].id == id) return true;
  const auto found = earlier_.find(id);
  return found != earlier_.end() && found->second == node;
}

zmq::message_t Backlog::counted(zmq::message_t message) {
  *waiting_ += message.size();
  auto counted = std::make_unique<Counted>(Counted{std::move(message), waiting_});
  zmq::message_t same(counted->message.data(), counted->message.size(), forget, counted.get());
  static_cast<void>(counted.release());  // forget() deletes it
  return same;
}

ConnectionMonitor::ConnectionMonitor(zmq::context_t& context, zmq::socket_t& router)
    : router_(router), events_(context, zmq::socket_type::pair) {
  constexpr int kWatched = ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED |
                           ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
                           ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL;
  if (zmq_socket_monitor(router.handle(), kEvents, kWatched) != 0) throw zmq::error_t();
  events_.set(zmq::sockopt::linger, 0);
  events_.connect(kEvents);  // before the first event, for which libzmq would wait
}

ConnectionMonitor::~ConnectionMonitor() {
  zmq_socket_monitor(router_.handle(), nullptr, 0);  // before its reader closes
}

std::optional<ConnectionMonitor::Event> ConnectionMonitor::next() {
  zmq::message_t what;
  zmq::message_t endpoint;
  while (receive(events_, what)) {
    receive(events_, endpoint);
    std::uint16_t type = 0;
    std::int32_t value = 0;  // the connection's file descriptor, or an error
    if (what.size() != sizeof type + sizeof value) continue;
    std::memcpy(&type, what.data(), sizeof type);
    std::memcpy(&value, what.data<char>() + sizeof type, sizeof value);
    if (type == ZMQ_EVENT_ACCEPTED) return Event{"opened", pids_[value] = pid_behind(value)};
    if (type == ZMQ_EVENT_DISCONNECTED) {
      const auto connection = pids_.extract(value);
      return Event{"closed", connection.empty() ? 0 : connection.mapped()};
    }
    return Event{"handshake_failed"};
  }
  return std::nullopt;
}

}  // namespace proxy
