// SPDX-License-Identifier: Apache-2.0
// Finds out in the survey whether the client may keep its connections, which saves a third of the
// cost of a request. A server may close each one, ignore a second request, or serve nobody else
// while one is open. So this reads twice on each of several connections, and holds them all.
#pragma once

#include <algorithm>
#include <limits>
#include <memory>
#include <vector>

#include "node/client/attempt.h"

namespace node::client {

// The `request` of the sample that reports a success.
inline constexpr std::string_view kKeptConnection = "connection";
inline constexpr std::size_t kMaxIdleConnections = 4;

// The trial does not show how many requests a server answers on one connection. So after a request
// has had no reply, no later connection carries as many. A fault costs only some speed that way.
class ReuseLimit {
 public:
  bool allows_more(std::size_t requests) const { return requests + 1 < first_unanswered_; }
  // `request` counts from 1 on its connection. The loss of the first says nothing about reuse.
  void on_unanswered(std::size_t request) {
    if (request > 1) first_unanswered_ = std::min(first_unanswered_, request);
  }
  // The next one may come just after a request, and pass for its reply.
  void on_unasked_reply() { first_unanswered_ = 0; }

 private:
  std::size_t first_unanswered_ = std::numeric_limits<std::size_t>::max();
};

class ConnectionTrial {
 public:
  enum class State : std::uint8_t { open, passed, failed };

  ConnectionTrial(const RequestTemplates& client, Sockets& sockets, std::chrono::microseconds now);

  State state() const { return state_; }
  // Preconditions: it is open.
  std::array<pollfd, 2> waits() const { return held_.back()->waits(); }
  std::chrono::microseconds deadline() const { return deadline_; }
  void advance(bool is_ready, std::chrono::microseconds now);

 private:
  void send_next(std::chrono::microseconds now);

  const RequestTemplates& client_;
  Sockets& sockets_;
  std::vector<std::unique_ptr<Attempt>> held_;
  std::size_t replies_ = 0;
  std::chrono::microseconds deadline_{};
  State state_ = State::open;
};

}  // namespace node::client
