// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/client.h"

#include <algorithm>
#include <utility>

#include "node/protocol/requests.h"
#include "raft/assert.h"

namespace run {
namespace {

constexpr raft::Duration kFirstBackOff{5'000};
constexpr raft::Duration kLongestBackOff{80'000};

using Phase = evidence::Operation::Phase;

// A server whose election takes seconds would refuse each operation hundreds of times, which costs
// more processor time than all its other work. One that rejects a value for its size would fill the
// history with copies of it.
raft::Duration longest_back_off(const ClientSettings& settings, const node::Operation& operation) {
  constexpr std::int64_t kUsualBytes = 1 << 14;
  if (settings.sessions) return kLongestBackOff;
  return std::clamp(settings.request_timeout / 10, kLongestBackOff, 8 * kLongestBackOff) *
         (1 + std::ssize(operation.value) / kUsualBytes);
}

}  // namespace

Client::Client(const ClientSettings& settings)
    : settings_(settings), random_(settings.seed), leader_(draw_node()) {}

std::optional<raft::Time> Client::wake_at() const {
  if (idle()) return std::nullopt;
  return std::min(deadline_, give_up_at_);
}

void Client::invoke(node::Operation operation, raft::Time now, ClientOutput& out, Conduct conduct) {
  RAFT_ASSERT(idle());
  ++request_;
  first_number_ = last_number_ + 1;
  operation_ = std::move(operation);
  only_reads_ = node::only_reads(operation_);
  conduct_ = std::move(conduct);
  target_first_node();
  since_ = known_;
  renewed_ = false;
  attempts_ = 0;
  pending_attempts_ = 0;
  redirects_ = 0;
  back_off_ = kFirstBackOff;
  last_error_.reset();
  give_up_at_ = now + conduct_.give_up_after.value_or(settings_.give_up_after);
  sent_to_ = settings_.has_clerk ? raft::NodeId{} : target_;
  out.history.push_back(event(Phase::invoke, now));
  send_request(now, out);
}

void Client::resend(std::vector<raft::NodeId> only, raft::NodeId first, raft::Time now,
                    ClientOutput& out) {
  RAFT_ASSERT(!idle());
  conduct_.only = std::move(only);
  conduct_.first = first;
  target_first_node();
  send_request(now, out);
}

void Client::send_request(raft::Time now, ClientOutput& out) {
  if (settings_.has_clerk) return hand_to_clerk(out);
  if (!conduct_.session && pending_attempts_ > 0) {
    give_up(now, out);
    Conduct rest = conduct_;
    rest.first = target_;
    rest.give_up_after = give_up_at_ - now;
    const raft::Duration reached = back_off_;
    invoke(operation_, now, out, std::move(rest));
    if (!settings_.sessions) back_off_ = reached;
    return;
  }
  const bool may_repeat = settings_.sessions || only_reads_ ||
                          (settings_.deduplicates && node::is_of_register(operation_.kind));
  if (pending_attempts_ > 0 && !may_repeat) return give_up(now, out);
  state_ = State::waiting;
  const raft::Duration timeout = conduct_.request_timeout.value_or(settings_.request_timeout);
  deadline_ = conduct_.retry ? now + timeout : give_up_at_;
  sent_to_ = target_;
  ++attempts_;
  ++pending_attempts_;
  last_number_ = settings_.numbers_attempts ? last_number_ + 1 : request_;
  out.requests.push_back(
      {target_,
       {settings_.name, last_number_, operation_, since_, time_to_cancel(timeout)},
       settings_.through_proxy});
  if (conduct_.deletes)
    out.requests.back().request.operation = {
        node::OpKind::remove,
        operation_.key,
        node::text_of(node::OpKind::remove, node::RequestFields{}),
        {}};
  ++attempts_since_success_;
}

// Only a late answer tells a slow server from a dead one, so a client that gets none stops
// cancelling.
raft::Duration Client::time_to_cancel(raft::Duration timeout) const {
  if (!conduct_.cancels || attempts_since_success_ >= settings_.nodes) return {};
  return attempts_ == 1 ? conduct_.abandon_after.value_or(timeout) : timeout;
}

void Client::hand_to_clerk(ClientOutput& out) {
  state_ = State::waiting;
  deadline_ = give_up_at_;
  attempts_ = pending_attempts_ = 1;
  last_number_ = request_;
  out.requests.push_back({{}, {settings_.name, request_, operation_}, true, conduct_.only});
}

void Client::double_timeout() {
  settings_.request_timeout = std::min(2 * settings_.request_timeout, settings_.give_up_after);
}

void Client::back_off(raft::Time now) {
  state_ = State::backing_off;
  redirects_ = 0;
  const auto half = static_cast<std::uint64_t>(back_off_.count() / 2);
  deadline_ = now + raft::Duration(static_cast<std::int64_t>(half + random_.below(half)));
  back_off_ = std::min(2 * back_off_, longest_back_off(settings_, operation_));
}

void Client::on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                      ClientOutput& out) {
  known_ = std::max(known_, reply.log_index);
  if (idle() || is_outdated(reply) || reply.request > last_number_) return;
  const auto* result = std::get_if<node::OpResult>(&reply.outcome);
  if (!result) {
    on_error(from, reply, now, out);
    return;
  }
  attempts_since_success_ = 0;
  evidence::Operation end = event(Phase::ok, now);
  if (!conduct_.deletes) end.value = result->value;
  end.swapped = result->swapped;
  // A kind without sessions may have no index, and lin-kv's cas_ok has no value.
  if ((settings_.sessions && !settings_.has_clerk) || reply.log_index != raft::Index{})
    end.log_index = reply.log_index;
  if (!settings_.sessions && end.swapped && end.value.empty()) end.value = operation_.expected;
  end.term = reply.term;
  end.node = from;
  out.history.push_back(std::move(end));
  set_target(from);
  state_ = State::idle;
}

void Client::on_error(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                      ClientOutput& out) {
  using Error = node::ClientError;
  const Error error = std::get<node::ClientError>(reply.outcome);
  last_error_ = error;
  if (settings_.has_clerk) return give_up(now, out);
  // Each attempt gets at most one reply, so counting the attempts without effect is enough. A proxy
  // may have repeated the request, and the copy can still take effect; it never does so for a kind
  // without sessions.
  const bool has_no_copy = !settings_.through_proxy || !settings_.sessions;
  if (node::is_certain(error) && has_no_copy && pending_attempts_ > 0) --pending_attempts_;
  switch (error) {
    case Error::malformed:
    case Error::mismatch:
    case Error::stale:
      give_up(now, out);  // every node would answer the same
      return;
    case Error::expired:
      // With no attempt pending, no entry up to known_ can hold this request, so the client may
      // send it again with a higher `since`.
      if (pending_attempts_ > 0) return give_up(now, out);
      since_ = known_;
      renewed_ = true;
      return send_request(now, out);
    default:
      break;
  }
  if (state_ != State::waiting || from != target_) return;
  const bool redirect = !goes_to_any_node() && reply.leader != raft::NodeId{} &&
                        reply.leader != from && may_ask(reply.leader);
  const bool busy = error == Error::transferring || error == Error::overloaded;
  if (!conduct_.retry) {
    if (!busy) redirect ? set_target(reply.leader) : target_next_node();
    return give_up(now, out);
  }
  if (redirect && ++redirects_ <= settings_.nodes) {
    set_target(reply.leader);
    return send_request(now, out);
  }
  if (attempts_ == 1 && conduct_.second != raft::NodeId{} && conduct_.second != from) {
    set_target(conduct_.second);
    return send_request(now, out);
  }
  if (!busy) target_next_node();
  back_off(now);
}

void Client::on_wake(raft::Time now, ClientOutput& out) {
  if (idle() || now < *wake_at()) return;
  // Also if the operation ends now: the next one must not wait for the same node.
  if (state_ == State::waiting) leave_silent_node();
  if (now >= give_up_at_) return give_up(now, out);
  send_request(now, out);
}

void Client::give_up(raft::Time now, ClientOutput& out) {
  if (idle()) return;
  evidence::Operation end = event(pending_attempts_ == 0 ? Phase::fail : Phase::info, now);
  end.error = last_error_;
  out.history.push_back(std::move(end));
  state_ = State::idle;
}

evidence::Operation Client::event(Phase phase, raft::Time now) const {
  evidence::Operation event;
  event.at = now;
  event.phase = phase;
  event.client = settings_.name;
  event.request = request_;
  event.op = operation_.kind;
  event.key = operation_.key;
  event.deletes = conduct_.deletes;
  event.node = sent_to_;
  if (phase == Phase::invoke) {
    event.value = operation_.value;
    event.expected = operation_.expected;
  } else {
    event.attempts = attempts_;
  }
  const bool has_since = phase == Phase::invoke || renewed_;
  if (has_since && since_ != raft::Index{}) event.since = since_;
  return event;
}

// Continues round-robin from the client's own last choice, not from the last redirect. Suppose n4
// and n5 were removed and each believes that the other leads: following redirects alone, a client
// would never leave the two. Random choices could also hit them for any length of time.
void Client::target_next_node() {
  do {
    round_robin_ = raft::NodeId{round_robin_.value % settings_.nodes + 1};
  } while (!may_ask(round_robin_));
  set_target(round_robin_);
}

// A redirect may have led to the very node whose turn is next.
void Client::leave_silent_node() {
  target_next_node();
  if (target_ == sent_to_) target_next_node();
  redirects_ = 0;
}

void Client::target_first_node() {
  if (conduct_.first != raft::NodeId{}) leader_ = conduct_.first;
  if (!may_ask(leader_)) leader_ = conduct_.only.front();
  set_target(goes_to_any_node() ? draw_node() : leader_);
  round_robin_ = target_;
}

bool Client::may_ask(raft::NodeId node) const {
  return conduct_.only.empty() ||
         std::binary_search(conduct_.only.begin(), conduct_.only.end(), node);
}

bool Client::goes_to_any_node() const {
  return settings_.reads_from_any && only_reads_ && conduct_.only.empty();
}

void Client::set_target(raft::NodeId node) {
  target_ = node;
  if (!goes_to_any_node()) leader_ = node;
}

}  // namespace run
