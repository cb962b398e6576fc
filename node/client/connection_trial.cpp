// SPDX-License-Identifier: Apache-2.0
#include "node/client/connection_trial.h"

#include <algorithm>

#include "proxy/edge/descriptor.h"

namespace node::client {

ConnectionTrial::ConnectionTrial(const RequestTemplates& client, Sockets& sockets,
                                 std::chrono::microseconds now)
    : client_(client), sockets_(sockets) {
  send_next(now);
}

void ConnectionTrial::send_next(std::chrono::microseconds now) try {
  // A server with one thread is blocked for this long.
  constexpr std::chrono::milliseconds kTimeout{100};
  deadline_ = now + client_.time_scale() * kTimeout;
  const Request read =
      client_.request(*client_.find("read"),
                      {{"key", Tree::of_text(client_.encoded("key_encoding", "absent"))},
                       {"id", Tree::of_number(1000 * now.count())}},
                      Connection::kept);
  if (replies_ % 2 == 1) return held_.back()->reuse_for(read);
  held_.push_back(begin_attempt(client_, sockets_, read, std::nullopt));
} catch (const std::runtime_error&) {
  state_ = State::failed;
}

void ConnectionTrial::advance(bool is_ready, std::chrono::microseconds now) try {
  // The server's own peers and the busy requests need connections too.
  constexpr std::size_t kConnections = 3 * kMaxIdleConnections;
  if (!is_ready || !held_.back()->advance()) {
    if (now >= deadline_) state_ = State::failed;
  } else if (!held_.back()->is_reusable()) {
    state_ = State::failed;
  } else if (++replies_ == 2 * kConnections) {
    // A connection that the server has closed, or that has got more than its replies, is readable.
    const auto is_quiet = [](const auto& one) {
      return !proxy::is_readable(one->waits()[0].fd, 0);
    };
    state_ = std::ranges::all_of(held_, is_quiet) ? State::passed : State::failed;
  } else {
    send_next(now);
  }
} catch (const std::runtime_error&) {
  state_ = State::failed;
}

}  // namespace node::client
