// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/livelock.h"

#include <algorithm>

namespace node {
namespace {

// Reordered or duplicated replies explain a depth of a few.
constexpr unsigned kDeep = 16;

// A loop may end by itself, as when a follower refuses entries until its service has taken a
// snapshot, or a candidate asks until its timeout. The second limit is for loops that multiply so
// fast that the time would never pass.
constexpr std::uint64_t kManyRepeats = 20'000;
constexpr raft::Duration kMinLivelockDuration{500'000};
constexpr std::uint64_t kMaxLivelockRepeats = 100'000;

// A gap ends a series. So does its age, which keeps retries on a timer from adding up.
constexpr raft::Duration kMaxRepeatGap{100'000};
constexpr raft::Duration kMaxSeriesDuration{10'000'000};

constexpr std::size_t kMaxOpenRpcs = 1 << 16;  // lost requests are never closed
constexpr std::size_t kMaxRememberedAnswers = 256;

}  // namespace

std::optional<Livelock::Found> Livelock::on_request(const Request& request) {
  const auto answered = answers_.find(request.content);
  const Open open{request, answered == answers_.end() ? Answer{} : answered->second};
  if (request.msg_id) {
    if (open_by_id_.size() >= kMaxOpenRpcs) open_by_id_.erase(open_by_id_.begin());
    open_by_id_.insert_or_assign(*request.msg_id, open);
  } else {
    if (open_in_order_.size() >= kMaxOpenRpcs) open_in_order_.pop_front();
    open_in_order_.push_back(open);
  }
  if (open.known.depth < kDeep || !open.known.is_futile) return std::nullopt;
  const raft::Duration lasted = last_repeat_ - first_repeat_;
  if (repeats_ < (lasted < kMinLivelockDuration ? kMaxLivelockRepeats : kManyRepeats))
    return std::nullopt;
  return Found{repeats_, lasted};
}

void Livelock::on_reply(const Reply& reply, raft::Time now) {
  const std::optional<Open> open = take_open(reply);
  if (!open) return;
  if (answers_.size() >= kMaxRememberedAnswers) answers_.clear();
  const unsigned depth = open->known.content == reply.content ? open->known.depth + 1 : 1;
  Answer& answer = answers_[open->request.content];
  answer = {.content = reply.content,
            .depth = answer.content == reply.content ? std::max(answer.depth, depth) : 1,
            .is_futile = open->request.has_payload || reply.refuses};
  if (depth > kDeep && answer.is_futile) count_repeat(now);
}

// After a loss, a reply without an id is paired with too old a request. That lowers depths.
std::optional<Livelock::Open> Livelock::take_open(const Reply& reply) {
  if (reply.in_reply_to) {
    const auto open = open_by_id_.extract(*reply.in_reply_to);
    return open ? std::optional(open.mapped()) : std::nullopt;
  }
  if (open_in_order_.empty()) return std::nullopt;
  const Open open = open_in_order_.front();
  open_in_order_.pop_front();
  return open;
}

void Livelock::count_repeat(raft::Time now) {
  if (repeats_ == 0 || now - last_repeat_ > kMaxRepeatGap ||
      now - first_repeat_ > kMaxSeriesDuration) {
    repeats_ = 0;
    first_repeat_ = now;
  }
  ++repeats_;
  last_repeat_ = now;
}

}  // namespace node
