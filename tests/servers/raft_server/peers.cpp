// SPDX-License-Identifier: Apache-2.0
#include "tests/servers/raft_server/peers.h"

#include <algorithm>

namespace raft_server {
namespace {

constexpr Address kNumberMask = 0xff;
constexpr std::chrono::milliseconds kBackoff{20};
// A new attempt does not inherit the kernel's growing pauses between SYNs.
constexpr std::chrono::milliseconds kConnectTimeout{500};
// A peer that reads nothing must not fill the memory.
constexpr std::size_t kMostQueuedBytes = 16 << 20;
// A peer that loses its power closes nothing, so old connections must go. One of them stays,
// because it may still deliver messages that newer ones have overtaken.
constexpr std::size_t kKeptConnections = 2;

}  // namespace

Peers::Peers(Address own) : network_(own & ~kNumberMask), listener_(own, kPeerPort) {}

void Peers::queue(raft::NodeId to, std::string frame) {
  outgoing_[to].waiting.push_back(std::move(frame));
}

void Peers::flush(raft::Time now) {
  for (auto& [to, link] : outgoing_)
    flush_link(to, link, now);
}

void Peers::flush_link(raft::NodeId to, Link& link, raft::Time now) const {
  if (!link.connection) {
    if (link.waiting.empty() || now < link.connect_at) return;
    link.connection =
        Connection::to(network_ | (static_cast<Address>(to.value) & kNumberMask), kPeerPort);
    link.give_up_at = now + kConnectTimeout;
  }
  Connection& connection = *link.connection;
  for (const std::string& frame : link.waiting)
    connection.queue(frame);
  link.waiting.clear();
  connection.flush();
  const bool is_late = connection.is_connecting() && now >= link.give_up_at;
  if (connection.is_broken() || is_late || connection.queued_bytes() > kMostQueuedBytes) {
    link.connection.reset();
    link.connect_at = now + kBackoff;
  }
}

std::optional<raft::Time> Peers::wake_at() const {
  std::vector<raft::Time> times;
  for (const auto& [to, link] : outgoing_) {
    if (!link.waiting.empty()) times.push_back(link.connect_at);
    if (link.connection && link.connection->is_connecting()) times.push_back(link.give_up_at);
  }
  if (times.empty()) return std::nullopt;
  return std::ranges::min(times);
}

void Peers::watch(Poll& poll) const {
  listener_.watch(poll);
  for (const auto& [to, link] : outgoing_) {
    if (link.connection) link.connection->watch(poll);
  }
  for (const auto& [from, connections] : incoming_) {
    for (const Connection& connection : connections)
      connection.watch(poll);
  }
}

std::vector<std::string> Peers::receive(const Poll& poll) {
  // No frame arrives on these, but the end of their handshake and their breaking do.
  for (auto& [to, link] : outgoing_) {
    if (link.connection) link.connection->receive(poll);
  }
  std::vector<std::string> frames;
  for (auto& [from, connections] : incoming_) {
    for (Connection& connection : connections) {
      for (std::string& frame : connection.receive(poll))
        frames.push_back(std::move(frame));
    }
    std::erase_if(connections, [](const Connection& one) { return one.is_broken(); });
  }
  if (auto caller = listener_.accept(poll)) {
    std::deque<Connection>& connections = incoming_[caller->address];
    connections.push_back(std::move(caller->connection));
    if (connections.size() > kKeptConnections) connections.pop_front();
  }
  return frames;
}

}  // namespace raft_server
