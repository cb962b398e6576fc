// SPDX-License-Identifier: Apache-2.0
// Notices that a node sends a peer the same request again and again, without a pause, although the
// answer stays the same. Such a loop keeps virtual time from passing at any useful speed.
//
// The number of equal messages proves nothing: a thousand commands may start a thousand equal
// requests at once. So a request has a depth: how often in a row it was sent after the same answer
// to it had come. A leader that backs up entry by entry never gets deep, whatever its load and the
// latency are, since each answer changes its next request. Lost requests do not count, and neither
// do heartbeats that the peer accepts.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "raft/types.h"

namespace node {

// For the requests of one node to one peer.
class Livelock {
 public:
  // `content` is a hash of the message without its ids.
  struct Request {
    std::optional<std::uint64_t> msg_id;
    std::size_t content = 0;
    bool has_payload = false;  // entries, or a snapshot
  };
  struct Reply {
    std::optional<std::uint64_t> in_reply_to;  // nullopt: to the oldest request without an id
    std::size_t content = 0;
    bool refuses = false;
  };
  struct Found {
    std::uint64_t repeats = 0;
    raft::Duration lasted{};
  };

  // Has a value if this request continues a livelock.
  std::optional<Found> on_request(const Request& request);
  void on_reply(const Reply& reply, raft::Time now);

 private:
  struct Answer {
    std::size_t content = 0;
    unsigned depth = 0;
    bool is_futile = false;  // the repeated request is not a heartbeat
  };
  struct Open {
    Request request;
    Answer known;  // when it was sent
  };

  std::optional<Open> take_open(const Reply& reply);
  void count_repeat(raft::Time now);

  std::map<std::uint64_t, Open> open_by_id_;
  std::deque<Open> open_in_order_;
  std::map<std::size_t, Answer> answers_;  // by the content of the request
  std::uint64_t repeats_ = 0;              // deep ones, in the present series
  raft::Time first_repeat_{};
  raft::Time last_repeat_{};
};

}  // namespace node
