// SPDX-License-Identifier: Apache-2.0
// Clients publish messages with unique ids, fetch them and acknowledge them, and now and then
// administer a queue. They publish more than they fetch, so that a fault meets a backlog.
//
// Example: c1 publishes a and b. c2 fetches a and acknowledges it. b waits for the drain.
#include "orchestrator/workloads/workload.h"

#include <algorithm>
#include <set>
#include <utility>

#include "orchestrator/workloads/queue/drain.h"
#include "orchestrator/workloads/shipped.h"

namespace workloads {
namespace queue {
namespace {

using node::OpKind, node::QueueChange;

constexpr double kAbandonedPercent = 10;  // of the deliveries
constexpr unsigned kMaxReplicas = 5;

class QueueGenerator final : public OperationGenerator {
 public:
  QueueGenerator(const WorkloadSpec& spec, unsigned nodes)
      : spec_(spec), nodes_(nodes), acks_(spec.clients) {
    while (queues_.size() < spec.keys)
      queues_.push_back({new_name()});
  }

  Call next(std::size_t client, const std::string& id, raft::Random& random) override {
    if (std::optional<Call> ack = next_ack(client, random)) return *std::move(ack);
    Queue& queue = queues_[random.below(queues_.size())];
    const std::int64_t ttl_ms = std::chrono::ceil<std::chrono::milliseconds>(spec_.ttl).count();
    if (!queue.is_administered && (!queue.exists || queue.may_be_gone)) {
      if (queue.exists) queue.may_be_gone = false;
      return {operation_with(OpKind::create_queue, queue.name, {.ttl_ms = ttl_ms})};
    }
    if (const std::optional<node::RequestFields> change = draw_change(queue, random))
      return begin_change(queue, *change);
    if (draws_read(spec_.mix, random)) {
      const auto count = static_cast<std::int64_t>(random.between(1, 3));
      return {operation_with(OpKind::fetch, queue.name, {.ttl_ms = ttl_ms, .count = count})};
    }
    queue.is_used = true;
    return {operation_with(OpKind::publish, queue.name, {.id = id, .size = spec_.value_bytes})};
  }

  void on_end(std::size_t client, const node::Operation& operation,
              const evidence::Operation& end) override {
    if (client == kFinalClient) {
      final_pause_ = drain_.value().on_end(end);
      return;
    }
    Queue* const queue = find(operation.key);
    if (queue == nullptr) return;
    const node::RequestFields asked = *node::request_fields(operation.kind, operation.value);
    if (end.op == OpKind::administer) return end_change(*queue, asked, end.phase);
    if (end.error == node::ClientError::mismatch) queue->exists = false;
    if (end.op == OpKind::publish) queue->may_be_gone = end.phase == Phase::fail;
    if (end.op == OpKind::ack && end.phase != Phase::fail) {
      for (const node::QueueDelivery& message : acks_[client].messages)
        queue->owed.erase(message.value);
    }
    if (end.phase != Phase::ok) return;
    if (end.op == OpKind::create_queue) queue->exists = true;
    if (end.op == OpKind::publish) queue->owed[asked.id] = reply_of(end).position;
    if (end.op != OpKind::fetch) return;
    acks_[client] = {queue->name, end.node, reply_of(end).messages};
    for (const node::QueueDelivery& message : acks_[client].messages)
      if (!queue->removed.contains(message.value)) queue->owed[message.value] = message.position;
  }

  std::optional<node::Operation> next_final(const std::string& /*id*/) override {
    if (!drain_) {
      drain_.emplace(spec_.ttl, nodes_);
      for (const Queue& queue : queues_)
        if (queue.is_used)
          drain_->add(queue.name, queue.owed,
                      queue.has_open_resize ? node::RequestFields{} : queue.last_resize);
    }
    const std::optional<Call> call = drain_->next();
    if (!call) return std::nullopt;
    final_node_ = call->pinned_to;
    return call->operation;
  }
  raft::NodeId final_node() const override { return final_node_; }
  raft::Duration final_pause() const override { return final_pause_; }
  std::optional<raft::Duration> final_timer() const override {
    return kQuietTimeoutsIfOwed * spec_.ttl;
  }
  bool awaits_recovery() const override { return true; }

 private:
  using Phase = evidence::Operation::Phase;

  struct Queue {
    std::string name;
    bool exists = false;
    bool may_be_gone = false;  // not every server tells a missing queue from one without a leader
    bool is_used = false;
    bool is_administered = false;  // by an open operation
    Positions owed{};              // certainly published, and certainly not acked or removed
    Positions doomed{};            // by the open operation
    std::set<std::string> removed{};
    std::string removed_peer{};
    node::RequestFields last_resize{};
    bool has_open_resize = false;  // its outcome is unknown
  };
  struct Fetched {
    std::string queue;
    raft::NodeId node;
    std::vector<node::QueueDelivery> messages;
  };

  std::string new_name() { return "q" + std::to_string(++names_); }
  Queue* find(const std::string& name) {
    const auto found = std::ranges::find(queues_, name, &Queue::name);
    return found == queues_.end() ? nullptr : &*found;
  }

  // A removed message gets no ack. If the broker has wrongly restored it, the drain finds it.
  std::optional<Call> next_ack(std::size_t client, raft::Random& random) {
    Fetched& fetched = acks_[client];
    const Queue* const queue = find(std::exchange(fetched.queue, {}));
    if (queue == nullptr) return std::nullopt;
    std::erase_if(fetched.messages, [&](const node::QueueDelivery& message) {
      return queue->removed.contains(message.value) || draws_percent(kAbandonedPercent, random);
    });
    node::RequestFields fields;
    for (const node::QueueDelivery& message : fetched.messages)
      fields.receipts.push_back(message.receipt);
    if (fields.receipts.empty()) return std::nullopt;
    return Call{operation_with(OpKind::ack, queue->name, fields), fetched.node};
  }

  std::optional<node::RequestFields> draw_change(const Queue& queue, raft::Random& random) const {
    const auto draws = [&](QueueChange change) {
      return draws_percent(spec_.administration.at(static_cast<std::size_t>(change)), random);
    };
    if (queue.is_administered || queue.owed.empty()) return std::nullopt;
    if (draws(QueueChange::trim)) {
      const auto kept = std::next(queue.owed.begin(),
                                  static_cast<std::ptrdiff_t>(random.below(queue.owed.size())));
      if (kept->second > 1) return {{.change = QueueChange::trim, .position = kept->second}};
    }
    if (draws(QueueChange::purge)) return {{.change = QueueChange::purge}};
    if (draws(QueueChange::remove)) return {{.change = QueueChange::remove}};
    // A single replica would survive less than the kind promises.
    if (nodes_ < 3) return std::nullopt;
    if (draws(QueueChange::scale) && queue.removed_peer.empty()) {
      return {
          {.count = static_cast<std::int64_t>(random.between(2, std::min(nodes_, kMaxReplicas))),
           .change = QueueChange::scale}};
    }
    if (!draws(QueueChange::remove_peer)) return std::nullopt;
    if (!queue.removed_peer.empty())
      return {{.change = QueueChange::add_peer, .peer = queue.removed_peer}};
    const bool may_have_two_replicas = queue.has_open_resize || queue.last_resize.count == 2;
    if (may_have_two_replicas) return std::nullopt;
    return {{.change = QueueChange::remove_peer,
             .peer = node::node_name(raft::NodeId{random.between(1, nodes_)})}};
  }

  static Call begin_change(Queue& queue, const node::RequestFields& asked) {
    queue.is_administered = true;
    for (const auto& [id, position] : queue.owed) {
      if (empties(asked.change) || position < asked.position) queue.doomed[id] = position;
    }
    return {operation_with(OpKind::administer, queue.name, asked)};
  }

  void end_change(Queue& queue, const node::RequestFields& asked, Phase outcome) {
    queue.is_administered = false;
    const Positions doomed = std::exchange(queue.doomed, {});
    if (outcome == Phase::fail) return;
    // It may still happen at any time, so nothing in this queue could be judged.
    if (outcome != Phase::ok && empties(asked.change)) {
      queue = {new_name()};
      return;
    }
    for (const auto& [id, position] : doomed) {
      queue.owed.erase(id);
      if (outcome == Phase::ok) queue.removed.insert(id);
    }
    if (resizes(asked.change) || asked.change == QueueChange::remove) queue.last_resize = asked;
    if (resizes(asked.change) && outcome != Phase::ok) queue.has_open_resize = true;
    if (asked.change == QueueChange::remove) queue.exists = false;
    if (asked.change == QueueChange::remove_peer) queue.removed_peer = asked.peer;
    if (asked.change == QueueChange::remove ||
        (asked.change == QueueChange::add_peer && outcome == Phase::ok))
      queue.removed_peer.clear();
  }

  WorkloadSpec spec_;
  unsigned nodes_;
  std::size_t names_ = 0;
  std::vector<Queue> queues_;
  std::vector<Fetched> acks_;  // by client
  std::optional<Drain> drain_;
  raft::NodeId final_node_;
  raft::Duration final_pause_{};
};

}  // namespace
}  // namespace queue

const Implementation kQueue{"queue", make<queue::QueueGenerator>, decide_queue};

}  // namespace workloads
