// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/unclear_replies.h"

#include <algorithm>

namespace run {

void UnclearReplies::on_request(const node::ClientRequest& request) {
  if (possible_values_) possible_values_->on_request(request);
  if (values_may_be_bare_) written_.insert(std::hash<std::string>()(request.operation.value));
}

node::ClientReply UnclearReplies::settled(node::ClientReply reply, raft::Time now) {
  if (auto wrong = possible_values_ ? possible_values_->on_reply(reply) : std::nullopt) {
    wrong->doubt = node::UnclearReply::Doubt::may_be_wrong_value;
    count(*std::move(wrong), now);
    if (reply.unclear && reply.unclear->possible_answer) return reply;
  }
  const auto* result = std::get_if<node::OpResult>(&reply.outcome);
  const bool has_value = result != nullptr && !result->value.empty();
  if (has_value && !reply.unclear && !has_seen_bare_value_) {
    values_may_be_bare_ = false;
    written_ = {};
  }
  if (!reply.unclear) return reply;
  has_seen_bare_value_ = has_seen_bare_value_ || has_value;
  const bool is_value = has_value && (!values_may_be_bare_ ||
                                      written_.contains(std::hash<std::string>()(result->value)));
  if (is_value) return reply;
  if (has_value) reply.outcome = node::ClientError::not_leader;  // as for any read that fails
  // A read that has surely failed leaves nothing open.
  if (reply.unclear->request != "read" || reply.unclear->doubt != node::UnclearReply::Doubt::none)
    count(*reply.unclear, now);
  return reply;
}

void UnclearReplies::count(node::UnclearReply reply, raft::Time now) {
  constexpr std::size_t kMaxShapes = 32;
  reply.possible_answer.reset();
  decltype(tallies_)::key_type key{reply.doubt, reply.request, reply.condition};
  // Further shapes count as one, so that none of their doubts is lost.
  if (tallies_.size() >= kMaxShapes && !tallies_.contains(key)) std::get<2>(key).clear();
  Tally& tally = tallies_.try_emplace(key, Tally{{reply}}).first->second;
  ++tally.line.count;
  tally.line.last_at = now;
}

bool UnclearReplies::has_doubtful_read() const {
  return std::ranges::any_of(tallies_, [](const auto& one) {
    const node::UnclearReply& reply = one.second.line.reply;
    return reply.request == "read" && reply.doubt == node::UnclearReply::Doubt::may_be_success;
  });
}

UnclearReplies::Lines UnclearReplies::take_lines(raft::Time now, bool is_end) {
  Lines lines;
  for (auto& [key, tally] : tallies_) {
    if (tally.recorded == tally.line.count || (!is_end && now < tally.due_at)) continue;
    lines.push_back(tally.line);
    tally.recorded = tally.line.count;
    tally.due_at = now + evidence::RepliedUnclearly::kInterval;
  }
  return lines;
}

}  // namespace run
