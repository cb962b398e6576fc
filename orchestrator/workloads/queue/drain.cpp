// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/queue/drain.h"

#include <algorithm>
#include <set>
#include <utility>

namespace workloads::queue {
namespace {

constexpr std::int64_t kDrainedAtOnce = 50;

}  // namespace

bool have_equal_members(const Replicas& replicas) {
  std::set<std::vector<std::string>> lists;
  for (const auto& [node, replica] : replicas)
    if (!replica.members.empty()) lists.insert(replica.members);
  return lists.empty() || (lists.size() == 1 && std::ranges::all_of(replicas, [&](const auto& one) {
                             const bool is_listed =
                                 std::ranges::contains(*lists.begin(), node::node_name(one.first));
                             return is_listed != one.second.members.empty();
                           }));
}

bool have_members_of(const node::RequestFields& change, const Replicas& replicas) {
  return std::ranges::all_of(replicas, [&change](const auto& one) {
    const std::vector<std::string>& members = one.second.members;
    if (members.empty() || !resizes(change.change)) return true;
    if (change.change == node::QueueChange::scale) return std::ssize(members) == change.count;
    return (std::ranges::contains(members, change.peer)) ==
           (change.change == node::QueueChange::add_peer);
  });
}

std::vector<std::string> digests_of(const Replicas& replicas) {
  const auto names_members = [](const auto& one) { return !one.second.members.empty(); };
  const bool are_members_known = std::ranges::any_of(replicas, names_members);
  std::vector<std::string> digests;
  for (const auto& one : replicas) {
    const bool is_replica = are_members_known ? names_members(one) : !one.second.digest.empty();
    if (is_replica) digests.push_back(one.second.digest);
  }
  return digests;
}

bool have_equal_content(const Replicas& replicas) {
  const std::vector<std::string> digests = digests_of(replicas);
  return std::ranges::adjacent_find(digests, std::not_equal_to()) == digests.end();
}

void Drain::add(std::string name, Positions owed, node::RequestFields last_resize) {
  queues_.push_back({std::move(name), std::move(owed), std::move(last_resize)});
}

std::optional<OperationGenerator::Call> Drain::next() const {
  if (queues_.empty()) return std::nullopt;
  const Queue& queue = queues_.front();
  node::RequestFields fields{
      .ttl_ms = std::chrono::ceil<std::chrono::milliseconds>(ack_timeout_).count(),
      .count = queue.next == node::OpKind::fetch ? kDrainedAtOnce : 0};
  for (const node::QueueDelivery& message : queue.fetched)
    fields.receipts.push_back(message.receipt);
  return {{operation_with(queue.next, queue.name, fields), queue.node}};
}

raft::Duration Drain::on_end(const evidence::Operation& end) {
  Queue& queue = queues_.front();
  Turn turn = Turn::goes_on;
  if (end.op == node::OpKind::fetch) {
    turn = on_fetch(queue, end);
  } else if (end.op == node::OpKind::inspect_queue) {
    turn = on_inspection(queue, end);
  } else {
    for (const node::QueueDelivery& message : std::exchange(queue.fetched, {}))
      if (end.phase != evidence::Operation::Phase::fail) queue.owed.erase(message.value);
    queue.next = node::OpKind::fetch;
    queue.node = {};
  }
  if (turn == Turn::goes_on) return {};
  if (turn == Turn::passes) queues_.push_back(std::move(queue));
  queues_.pop_front();
  return turn == Turn::passes ? ack_timeout_ / 2 / std::ssize(queues_) : raft::Duration{};
}

Drain::Turn Drain::on_fetch(Queue& queue, const evidence::Operation& end) const {
  if (end.phase != evidence::Operation::Phase::ok) {
    queue.empty_since.reset();
    queue.next = node::OpKind::create_queue;
    return Turn::passes;
  }
  queue.fetched = reply_of(end).messages;
  if (!queue.fetched.empty()) {
    queue.empty_since.reset();
    queue.next = node::OpKind::ack;
    queue.node = end.node;
    return Turn::goes_on;
  }
  if (!queue.empty_since) queue.empty_since = end.at;
  const int timeouts = queue.owed.empty() ? kQuietTimeouts : kQuietTimeoutsIfOwed;
  if (end.at - *queue.empty_since < timeouts * ack_timeout_) return Turn::passes;
  queue.next = node::OpKind::inspect_queue;
  queue.node = raft::NodeId{1};
  return Turn::goes_on;
}

Drain::Turn Drain::on_inspection(Queue& queue, const evidence::Operation& end) const {
  if (end.error == node::ClientError::malformed) return Turn::was_last;  // the driver lacks it
  if (end.phase == evidence::Operation::Phase::ok) queue.replicas[queue.node] = reply_of(end);
  queue.node = raft::NodeId{queue.node.value % nodes_ + 1};
  if (queue.node.value > 1) return Turn::goes_on;
  constexpr int kMaxRoundsForSilentNode = 8;
  ++queue.rounds;
  if (queue.replicas.size() < nodes_ && queue.rounds < kMaxRoundsForSilentNode) return Turn::passes;
  const bool is_settled = have_equal_members(queue.replicas) &&
                          have_equal_content(queue.replicas) &&
                          have_members_of(queue.last_resize, queue.replicas);
  return is_settled ? Turn::was_last : Turn::passes;
}

}  // namespace workloads::queue
