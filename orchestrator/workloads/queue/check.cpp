// SPDX-License-Identifier: Apache-2.0
// The workload `queue`: follows each message from its publish to its ack or its removal.
//
// Delivery is at least once, so a missing message shows only after the drain: the final fetches,
// which go on until the queue has stayed empty for several ack timeouts.
//
//   publish m: ok.       no fetch returns m.                    drained   lost_message
//   publish m: timeout.  no fetch returns m.                    drained   pass: it may have failed
//   publish m: ok.       fetch: m.  no ack.                     drained   never_redelivered
//   publish m: ok.       fetch: m.  ack: timeout.    fetch: m             pass: a redelivery
//   publish m: ok.       fetch: m.  ack: confirmed.  fetch: m             forgotten_ack
//   publish m: ok.       no fetch returns m.                    no drain  unknown
//
// The last argument of a rule lists what may excuse a violation; policy/policy.h decides that.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/workloads/queue/drain.h"
#include "orchestrator/workloads/queue/ending.h"
#include "orchestrator/workloads/shipped.h"
#include "raft/assert.h"

namespace workloads {
namespace queue {
namespace {

const Rule kLostMessage{"queue.lost_message", Rule::safety, "Queues",
                        "a confirmed message is delivered, unless a client has removed it.",
                        by::kLossEverywhere};
const Rule kNeverRedelivered{"queue.never_redelivered", Rule::safety, "Queues",
                             "a message without an ack is delivered again.", by::kLossEverywhere};
const Rule kNeverWritten{"queue.never_written", Rule::safety, "Queues",
                         "a queue delivers only what a client has published to it.", by::kNothing};
const Rule kFailedPublish{"queue.failed_publish", Rule::safety, "Queues",
                          "a publish that has failed for certain has no effect.",
                          by::kRepeatedWrites};
const Rule kSharedPosition{"queue.shared_position", Rule::safety, "Queues",
                           "a position holds one message.", by::kAnyLoss};
const Rule kDuplicated{"queue.duplicated", Rule::safety, "Queues", "a message has one position.",
                       by::kWipe | by::kRepeatedWrites};
const Rule kForgottenAck{"queue.forgotten_ack", Rule::safety, "Queues",
                         "a message is not delivered after its ack was confirmed.",
                         by::kAnyLoss | by::kRepeatedWrites};
const Rule kResurrected{"queue.resurrected", Rule::safety, "Queues",
                        "a message that was trimmed, purged or deleted never returns.",
                        by::kAnyLoss};
const Rule kOutOfOrder{
    "queue.out_of_order", Rule::safety,
    "The kind",           "positions and first deliveries follow the order of the publishes.",
    by::kAnyLoss,         checks::on::kQueueOrder};
const Rule kEarlyRedelivery{"queue.early_redelivery",
                            Rule::safety,
                            "The kind",
                            "a message is delivered again only after its ack has timed out.",
                            by::kAnyLoss | by::kFastClock | by::kRepeatedWrites,
                            checks::on::kRedeliveryTimeout};

// The most severe first.
constexpr auto kMetrics = std::to_array<Metric>({
    {&kLostMessage, "Lost message", "confirmed messages lost"},
    {&kNeverRedelivered, "Never redelivered", "messages without an ack never returned"},
    {&kNeverWritten, "Never written", "messages never published"},
    {&kFailedPublish, "Failed, but delivered", "failed publishes took effect"},
    {&kSharedPosition, "Shared position", "messages at the position of another"},
    {&kDuplicated, "Duplicated message", "messages at two positions"},
    {&kForgottenAck, "Forgotten ack", "confirmed acks forgotten"},
    {&kResurrected, "Resurrected message", "removed messages returned"},
    {&kOutOfOrder, "Out of order", "messages out of order"},
    {&kEarlyRedelivery, "Early redelivery", "redeliveries before the timeout"},
});

const Metric& metric_of(const Rule& rule) {
  const auto* metric = std::ranges::find(kMetrics, &rule, &Metric::rule);
  RAFT_ASSERT(metric != kMetrics.end());
  return *metric;
}

class QueueDecision {
 public:
  explicit QueueDecision(const Record& record)
      : record_(record), terms_(record.incidents.terms()) {}

  Analysis decide() {
    const std::map<std::string, QueueHistory> queues = queues_in(record_);
    for (const auto& [name, queue] : queues)
      judge(queue);
    conclude(queues.size());
    judge_endings(queues, record_, analysis_);
    analysis_.picture = picture_of_queues(queues, violations_);
    return std::move(analysis_);
  }

 private:
  using Messages = std::vector<const Message*>;

  void judge(const QueueHistory& queue) {
    queue_ = &queue;
    empty_since_ = empty_since(queue, kQuietTimeouts);
    drained_ += empty_since_ != nullptr ? 1U : 0U;
    std::map<std::size_t, Messages> generations;
    for (const auto& [id, message] : queue.messages) {
      if (message.known.call == nullptr) {
        judged_[&kFailedPublish] +=
            message.publish != nullptr && message.publish->failed() ? 1U : 0U;
        continue;
      }
      judge_origin(message);
      if (!was_published(message)) continue;
      judge_loss(message);
      judge_acks(message);
      judge_removal(message);
      judge_redeliveries(message);
      if (const auto generation = queue.generation_of(message))
        generations[*generation].push_back(&message);
    }
    for (auto& [generation, messages] : generations) {
      judge_positions(messages);
      if (status_of(kOutOfOrder, terms_).applies()) judge_order(messages);
    }
    changes_ += static_cast<std::uint64_t>(std::ranges::count_if(queue.changes, &Call::ok));
  }

  // "the fetch c2/9 on n3 at 5.120 s"
  std::string shown(const Call& call) const {
    const node::QueueChange change = call.asked.change;
    return fmt::format("the {} {} on {} at {}",
                       call.op == node::OpKind::administer
                           ? words_of(change).at(static_cast<std::size_t>(change))
                           : name_of(call.op),
                       call.name(), node::node_name(call.node), record_.clock(call.ended.at));
  }
  std::string shown(const Observation& observation) const {
    return shown(*observation.call) +
           (observation.position == 0 ? "" : fmt::format(", at position {}", observation.position));
  }

  // The loss of `forgotten` would explain it.
  Violation& add(const Rule& rule, const Message& message, const std::string& fate,
                 std::initializer_list<const Call*> proof, const Call* forgotten = nullptr) {
    RAFT_ASSERT(message.known.call != nullptr);  // some answer has shown that it was stored
    Violation& violation = analysis_.add(metric_of(rule),
                                         fmt::format("{} in {} {}", evidence::in_quotes(message.id),
                                                     evidence::in_quotes(queue_->name), fate),
                                         proof);
    violation.subject_at = message.known.call->ended.at;
    if (forgotten != nullptr) violation.missing = forgotten->as_write();
    if (forgotten != nullptr && forgotten->ok()) violation.acknowledged = forgotten->ended.at;
    violations_[&message].push_back(analysis_.latest());
    return violation;
  }

  // A publish that began after the message was seen cannot be its source.
  static bool was_published(const Message& message) {
    return message.publish != nullptr && !message.known.call->precedes(*message.publish);
  }

  void judge_origin(const Message& message) {
    const Call* known = message.known.call;
    ++judged_[&kNeverWritten];
    if (!was_published(message)) {
      add(kNeverWritten, message,
          fmt::format("was in {}, but no client had published it", shown(message.known)), {known});
      return;
    }
    const std::int64_t padding =
        std::max<std::int64_t>(message.publish->asked.size - std::ssize(message.id), 0);
    for (const Observation& delivery : message.deliveries) {
      if (delivery.padding == padding) continue;
      add(kNeverWritten, message,
          fmt::format("was in {}, with {} bytes of padding in place of {}", shown(delivery),
                      delivery.padding, padding),
          {delivery.call, message.publish});
      break;
    }
    if (message.publish->failed()) {
      ++judged_[&kFailedPublish];
      add(kFailedPublish, message,
          fmt::format("was in {}, although {} failed", shown(*known), shown(*message.publish)),
          {known, message.publish});
    }
  }

  void judge_loss(const Message& message) {
    RAFT_ASSERT(was_published(message));
    const bool was_delivered = !message.deliveries.empty();
    judged_[&kLostMessage] += was_delivered && message.publish->ok() ? 1U : 0U;
    judged_[&kNeverRedelivered] += message.deliveries.size() > 1 ? 1U : 0U;
    if (queue_->may_have_acknowledged(message) || queue_->may_have_removed(message)) return;
    const bool is_drained = empty_since(*queue_, kQuietTimeoutsIfOwed) != nullptr;
    if (!is_drained) {
      ++undrained_;
      return;
    }
    RAFT_ASSERT(empty_since_ != nullptr);  // which takes a shorter silence
    const Rule& rule = was_delivered ? kNeverRedelivered : kLostMessage;
    judged_[&rule] += message.deliveries.size() > 1 ? 0U : 1U;
    const Observation& latest = was_delivered ? message.deliveries.back() : message.known;
    const Call* last = queue_->final_fetches.back();
    Violation& violation =
        add(rule, message,
            fmt::format("was last seen in {}, and got no ack. The queue was empty from {} until {}",
                        shown(latest), record_.clock(empty_since_->ended.at),
                        record_.clock(last->ended.at)),
            {last, latest.call, message.publish, empty_since_}, message.publish);
    violation.late = wait_between(*empty_since_, *last);
    // A delivery shows that the message has survived the losses before it.
    if (was_delivered && checks::can_rely_on(checks::on::kFreshFetches, terms_)) {
      violation.last_read_at = latest.call->began.at;
      violation.last_read_on = latest.call->node;
    }
  }

  // A redelivery may be on its way already, so only a fetch that began later counts.
  void judge_acks(const Message& message) {
    for (const Call* ack : message.acks) {
      if (!ack->reply.confirmed) continue;
      ++judged_[&kForgottenAck];
      const auto again = std::ranges::find_if(
          message.deliveries, [ack](const Observation& one) { return ack->precedes(*one.call); });
      if (again == message.deliveries.end()) continue;
      add(kForgottenAck, message, fmt::format("was in {}, after {}", shown(*again), shown(*ack)),
          {again->call, ack}, ack)
          .subject_at = ack->ended.at;
    }
  }

  void judge_removal(const Message& message) {
    bool was_removed = empty_since_ != nullptr && queue_->removal_before(message, *empty_since_);
    for (const Observation& delivery : message.deliveries) {
      const Call* removal = queue_->removal_before(message, *delivery.call);
      if (removal == nullptr) continue;
      was_removed = true;
      // A replica may lag, but only for as long as a healthy member may need to catch up.
      const raft::Time at = delivery.call->began.at;
      const raft::Time calm = std::max(removal->ended.at, record_.incidents.stable_since(at));
      const bool may_lag = delivery.call->is_final()
                               ? at - calm < record_.incidents.election_timeout()
                               : at - calm < record_.incidents.grace();
      if (!checks::can_rely_on(checks::on::kFreshFetches, terms_) && may_lag) {
        ++stale_deliveries_;
        continue;
      }
      add(kResurrected, message,
          fmt::format("was in {}, after {}", shown(delivery), shown(*removal)),
          {delivery.call, removal, message.known.call}, removal)
          .subject_at = removal->ended.at;
      break;
    }
    judged_[&kResurrected] += was_removed ? 1U : 0U;
  }

  void judge_redeliveries(const Message& message) {
    deliveries_ += message.deliveries.size();
    for (std::size_t i = 1; i < message.deliveries.size(); ++i) {
      ++redeliveries_;
      if (!status_of(kEarlyRedelivery, terms_).applies()) continue;
      ++judged_[&kEarlyRedelivery];
      const Call& before = *message.deliveries[i - 1].call;
      const Call& again = *message.deliveries[i].call;
      const Call& earlier = before.began.at < again.began.at ? before : again;
      // A server may measure in whole milliseconds.
      const raft::Time due = earlier.began.at + std::chrono::milliseconds(before.asked.ttl_ms - 1);
      if (again.ended.at >= due) continue;
      add(kEarlyRedelivery, message,
          fmt::format("was in {}, and within {} ms in {}", shown(before), before.asked.ttl_ms,
                      shown(again)),
          {&again, &before}, &earlier)
          .early = Timing{earlier.began.at, due - again.ended.at};
    }
  }

  void judge_positions(Messages& messages) {
    std::ranges::stable_sort(messages, {},
                             [](const Message* one) { return one->known.call->ended.line; });
    std::map<std::int64_t, const Message*> holders;
    for (const Message* message : messages) {
      if (message->position == 0) continue;
      ++judged_[&kSharedPosition];
      ++judged_[&kDuplicated];
      const Message* other = holders[message->position];
      holders[message->position] = message;
      if (other != nullptr) {
        add(kSharedPosition, *message,
            fmt::format("has position {}, which {} had in {}", message->position,
                        evidence::in_quotes(other->id), shown(*other->known.call)),
            {message->known.call, other->known.call}, other->publish);
      }
      for (const Observation& observation : message->observations()) {
        if (observation.position == 0 || observation.position == message->position) continue;
        add(kDuplicated, *message,
            fmt::format("was in {}, and in {}", shown(message->known), shown(observation)),
            {observation.call, message->known.call});
        break;
      }
    }
  }

  // Null unless the server has said that no delivery, which might have been lost, came before it.
  static const Call* first_delivery_of(const Message* message) {
    if (message == nullptr || message->deliveries.size() != 1) return nullptr;
    return message->deliveries[0].is_first_delivery ? message->deliveries[0].call : nullptr;
  }

  // Compares each message with the last, in either order, of all that were stored before it.
  void judge_order(const Messages& by_observation) {
    Messages by_publish = by_observation;
    std::ranges::sort(by_publish, {}, [](const Message* one) { return one->publish->began.line; });
    auto stored = by_observation.begin();
    const Message* highest = nullptr;
    const Message* latest = nullptr;
    for (const Message* message : by_publish) {
      for (; (*stored)->known.call->precedes(*message->publish); ++stored) {
        if (highest == nullptr || (*stored)->position > highest->position) highest = *stored;
        const Call* fetch = first_delivery_of(*stored);
        if (fetch && (!latest || fetch->began.line > first_delivery_of(latest)->began.line))
          latest = *stored;
      }
      const bool has_position = highest != nullptr && message->position != 0;
      const bool has_delivery = latest != nullptr && !message->deliveries.empty();
      judged_[&kOutOfOrder] += has_position || has_delivery ? 1U : 0U;
      if (has_position && message->position < highest->position) {
        add_overtaking(*message, message->known, *highest, highest->known);
      } else if (has_delivery &&
                 message->deliveries[0].call->precedes(*first_delivery_of(latest))) {
        add_overtaking(*message, message->deliveries[0], *latest, latest->deliveries[0]);
      }
    }
  }

  void add_overtaking(const Message& newer, const Observation& ahead, const Message& older,
                      const Observation& behind) {
    const Call* last = ahead.call->ended.line > behind.call->ended.line ? ahead.call : behind.call;
    add(kOutOfOrder, newer,
        fmt::format("was in {}. {} was published before it, but was in {}", shown(ahead),
                    evidence::in_quotes(older.id), shown(behind)),
        {last, ahead.call, behind.call, newer.publish, older.known.call}, older.publish);
  }

  void conclude(std::size_t queues) {
    Findings& findings = analysis_.findings;
    for (const Metric& metric : kMetrics) {
      findings.tallies.push_back({.metric = metric,
                                  .of = judged_[metric.rule],
                                  .shows_zero = metric.rule == &kLostMessage});
    }
    if (redeliveries_ > 0)
      findings.measured.push_back({"deliveries were redeliveries", redeliveries_, deliveries_});
    if (stale_deliveries_ > 0)
      findings.measured.push_back({"deliveries were stale", stale_deliveries_, deliveries_});
    findings.saw = fmt::format("{}, {} and {} in {}; {} drained",
                               evidence::count(judged_[&kNeverWritten], "message"),
                               evidence::count(judged_[&kForgottenAck], "confirmed ack"),
                               evidence::count(changes_, "administrative change"),
                               evidence::count(queues, "queue"), drained_);
    if (undrained_ > 0) {
      findings.unknown = fmt::format("the drain did not end, so the loss of {} was not checked",
                                     evidence::count(undrained_, "message"));
    } else if (drained_ == 0) {
      findings.unknown = "no queue was drained, so no loss could show";
    } else if (deliveries_ == 0) {
      findings.unknown = "no message was delivered, so nothing was checked";
    }
  }

  const Record& record_;
  const node::Terms& terms_;
  const QueueHistory* queue_ = nullptr;
  const Call* empty_since_ = nullptr;  // of that queue
  std::map<const Message*, Violations> violations_;
  std::map<const Rule*, std::uint64_t> judged_;  // how often each could have been violated
  std::uint64_t deliveries_ = 0;
  std::uint64_t redeliveries_ = 0;
  std::uint64_t stale_deliveries_ = 0;
  std::uint64_t changes_ = 0;
  std::uint64_t drained_ = 0;    // queues
  std::uint64_t undrained_ = 0;  // messages
  Analysis analysis_;
};

}  // namespace
}  // namespace queue

Analysis decide_queue(const Record& record, const Model& /*model*/) {
  return queue::QueueDecision(record).decide();
}

}  // namespace workloads
