// SPDX-License-Identifier: Apache-2.0
// The workload `watch`: every watcher gets every write of its key once, in the order of the writes.
// Written values are unique, so an event names its write. Each subscription of a client counts as a
// watcher of its own.
//
// After the acknowledged writes a, b and c, one after the other, a watcher that gets
//
//   a b c      passes
//   a c        has a missing_event, unless the kind may merge events
//   a b b c    has a repeated_event, unless the kind may repeat them
//   a c b      is out_of_order
#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <optional>
#include <ranges>
#include <set>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/shipped.h"
#include "orchestrator/workloads/watch/revisions.h"
#include "orchestrator/workloads/watch/silence.h"
#include "orchestrator/workloads/watch/watchers.h"
#include "raft/assert.h"

namespace workloads {
namespace {

const Rule kUnwrittenEvent{"watch.never_written", Rule::safety, "Watches",
                           "an event has a value that a client wrote to its key.", by::kNothing};
const Rule kFailedWriteHasEvent{"watch.failed_write", Rule::safety, "Watches",
                                "a write that has failed for certain has no effect.",
                                by::kRepeatedWrites};
const Rule kWatchersDisagree{"watch.disagreement", Rule::safety, "Watches",
                             "a revision of a key has the same value for all watchers.",
                             by::kAnyLoss};
const Rule kEventOutOfOrder{"watch.out_of_order", Rule::safety, "Watches",
                            "a watcher gets the events in the order of the writes.", by::kAnyLoss};
const Rule kEventIsRepeated{"watch.repeated_event", Rule::safety, "Watches",
                            "a watcher gets each event once, also after a reconnection.",
                            by::kWipe | by::kRepeatedEvents};
const Rule kEventOfRepeatedWrite{"watch.repeated_write", Rule::safety, "Watches",
                                 "a write takes effect at most once, so it has one event.",
                                 by::kAnyLoss | by::kRepeatedWrites};
const Rule kSilentWatch{"watch.silent", Rule::timing, "Watches",
                        "an open watch fires when its key changes.", by::kAnyLoss};
const Rule kEventIsMissing{"watch.missing_event", Rule::safety, "Watches",
                           "a watcher gets every event, also across a reconnection.",
                           by::kAnyLoss | by::kMergedEvents};

// The most severe first.
enum WatchAnomaly : std::uint8_t {
  kEventOfNoWrite,
  kEventOfFailedWrite,
  kDisagreement,
  kOutOfOrder,
  kRepeatedEvent,
  kRepeatedWrite,
  kSilent,
  kMissingEvent,
  kWatchAnomalies,
};
constexpr std::array<Metric, kWatchAnomalies> kWatchRules = {{
    {&kUnwrittenEvent, "Never written", "events of no write"},
    {&kFailedWriteHasEvent, "Event of a failed write", "events of failed writes"},
    {&kWatchersDisagree, "Watchers disagree", "events on which watchers disagree"},
    {&kEventOutOfOrder, "Event out of order", "events out of order"},
    {&kEventIsRepeated, "Repeated event", "events repeated"},
    {&kEventOfRepeatedWrite, "Repeated event", "events of writes that took effect again"},
    {&kSilentWatch, "Missing event", "writes that did not wake an open watch"},
    {&kEventIsMissing, "Missing event", "events missing"},
}};

constexpr std::array kFatesOfEvents{"never written", "of a failed write", "differs",
                                    "out of order",  "repeated",          "written again"};
// The anomaly that a function has reported; nothing if its rule holds.
using Broken = std::optional<WatchAnomaly>;

// What one watcher has got so far, without duplicates and without events of no write.
struct Received {
  std::vector<Arrival> in_order;                                   // of their arrival
  std::map<std::pair<std::int64_t, const Call*>, Arrival> events;  // by revision and write
  std::map<std::string, Arrival> by_value;
  std::vector<Arrival> peaks;  // each has a higher revision than all later ones
  Arrival latest_write;        // the event whose write began last
  std::uint32_t latest_line = 0;

  void add(const Arrival& arrival, const Call& write) {
    in_order.push_back(arrival);
    events.try_emplace({arrival.event->revision, &write}, arrival);
    by_value.try_emplace(arrival.event->value, arrival);
    while (!peaks.empty() && peaks.back().event->revision <= arrival.event->revision)
      peaks.pop_back();
    peaks.push_back(arrival);
    if (write.began.line <= latest_line) return;
    latest_write = arrival;
    latest_line = write.began.line;
  }
  // The last arrival with a higher revision.
  const Arrival* last_above(std::int64_t revision) const {
    const auto lower = std::ranges::partition_point(
        peaks, [revision](const Arrival& peak) { return peak.event->revision > revision; });
    return lower == peaks.begin() ? nullptr : &*(lower - 1);
  }
};

// A write whose event a watcher lacks.
struct Gap {
  const Call* write = nullptr;
  const Arrival* elsewhere = nullptr;  // its arrival at another watcher
  std::size_t next = 0;                // into Received::in_order: the first that must come after it

  // When a client knew that the write had taken effect.
  raft::Time written() const {
    return write->ok() || elsewhere == nullptr ? write->ended.at : elsewhere->call->ended.at;
  }
  const Call* witness() const { return elsewhere != nullptr ? elsewhere->call : nullptr; }
};

class WatchDecision {
 public:
  WatchDecision(const Record& record, const Model& model) : record_(record), model_(model) {}

  Analysis decide() {
    collect();
    if (!findings_.unknown.empty()) return std::move(analysis_);
    for (auto& [name, key] : keys_) {
      for (auto one = key.watchers.begin(); one != key.watchers.end(); ++one) {
        const std::string& client = one->first.first;
        const auto next = std::next(one);
        one->second.is_last = next == key.watchers.end() || next->first.first != client;
        judge_watcher(key, client, one->second);
      }
    }
    analysis_.picture = picture_of_watches(keys_);
    for (std::size_t anomaly = 0; anomaly < kWatchAnomalies; ++anomaly) {
      const bool is_of_writes = anomaly == kMissingEvent || anomaly == kSilent;
      findings_.tallies.push_back({kWatchRules[anomaly], is_of_writes ? due_ : events_});
    }
    judge_revisions(record_, analysis_);
    findings_.saw = fmt::format("{} at {}, with {}", evidence::count(events_, "event"),
                                evidence::count(watchers_, "watcher"),
                                evidence::count(reconnections_, "reconnection"));
    if (behind_ > 0) {
      findings_.saw += fmt::format("; {} had no time to get the last write",
                                   evidence::count(behind_, "watcher"));
    }
    if (events_ == 0) findings_.unknown = "no watcher got an event, so nothing was checked";
    if (!doubt_.empty()) findings_.unknown = doubt_;
    return std::move(analysis_);
  }

 private:
  void collect() {
    std::vector<const Call*> answers;
    for (const Call& call : record_.calls) {
      if (call.op == node::OpKind::watch)
        keys_[call.key].watchers.try_emplace({call.client, call.asked.subscription});
      if (call.op == node::OpKind::watch && call.ok()) answers.push_back(&call);
    }
    // Steps may use other keys as registers, whose values need not be unique.
    for (const Call& call : record_.calls) {
      if (call.op == node::OpKind::put && call.ok()) {
        write_starts_.push_back(call.began.at);
        write_ends_.push_back(call.ended.at);
      }
      if (call.op == node::OpKind::remove && keys_.contains(call.key))
        keys_[call.key].deletes.push_back(&call);
      if (call.op != node::OpKind::put || !keys_.contains(call.key)) continue;
      if (!keys_[call.key].writes.emplace(call.asked.value, &call).second)
        findings_.unknown = fmt::format("{} writes a value for the second time", call.name());
    }
    std::ranges::sort(write_ends_);
    std::ranges::sort(answers, {}, [](const Call* call) { return call->ended.line; });
    for (const Call* call : answers) {
      WatchedKey& key = keys_[call->key];
      OneWatcher& watcher = key.watchers[{call->client, call->asked.subscription}];
      watcher.answers.push_back(call);
      for (const node::WatchEvent& event : call->reply.events) {
        watcher.arrivals.push_back({call, &event});
        const auto first =
            key.by_revision.try_emplace(event.revision, watcher.arrivals.back()).first;
        if (*first->second.event != event)
          key.reused.emplace(event.revision, watcher.arrivals.back());
        key.by_value.try_emplace(event.value, watcher.arrivals.back());
        ++events_;
      }
    }
    for (auto& [name, key] : keys_)
      match_deletes(key);
  }

  // An event without an acknowledged delete gets the earliest one with an unknown outcome that is
  // left. If that began too late for the event, all others did too.
  void match_deletes(WatchedKey& key) {
    std::deque<const Call*> open;
    for (const Call* call : key.deletes) {
      if (call->reply.revision != 0) key.writes.try_emplace(call->asked.value, call);
      if (!call->ok() && !call->failed()) open.push_back(call);
    }
    std::set<std::int64_t> revisions;
    for (const auto& [value, arrival] : key.by_value) {
      if (arrival.event->type == node::WatchEvent::Type::deletion && !key.writes.contains(value))
        revisions.insert(arrival.event->revision);
    }
    if (!model_.writes_once && !key.deletes.empty()) {  // any delete may have several events
      Call& any = repeatable_deletes_.emplace_back(*key.deletes.front());
      any.outcome = Call::Outcome::info;
      open.assign(revisions.size(), &any);
    }
    for (const std::int64_t revision : revisions) {
      if (open.empty()) break;
      key.writes.emplace(value_of_delete(revision), open.front());
      open.pop_front();
    }
  }

  // "c1/7 got "c3.17" as revision 7 of w1 from n2 at 4.120 s"
  std::string shown(const Arrival& arrival) const {
    const Call& call = *arrival.call;
    const bool is_delete = arrival.event->type == node::WatchEvent::Type::deletion;
    return fmt::format("{} got {} as revision {} of {} from {} at {}", call.name(),
                       is_delete ? "a delete" : evidence::in_quotes(arrival.event->value),
                       arrival.event->revision, evidence::in_quotes(call.key),
                       node::node_name(call.node), record_.clock(call.ended.at));
  }
  static const char* between(const Call& earlier, const Call& later) {
    return earlier.asked.stream == later.asked.stream ? "on the same stream"
                                                      : "across a reconnection";
  }

  // The first of `proof` is the wrong answer. `missing` is the write whose loss would explain it.
  Violation& add_violation(WatchAnomaly anomaly, std::string account,
                           std::initializer_list<const Call*> proof,
                           const Call* missing = nullptr) {
    Violation& violation = analysis_.add(kWatchRules[anomaly], std::move(account), proof);
    if (missing != nullptr) violation.missing = missing->as_write();
    return violation;
  }
  Broken report(WatchAnomaly anomaly, std::string account, std::initializer_list<const Call*> proof,
                const Call* missing = nullptr) {
    add_violation(anomaly, std::move(account), proof, missing);
    return anomaly;
  }
  // Either of the two may have been lost.
  static const Call* earlier_of(const Call* one, const Call* other) {
    return one == nullptr || (other != nullptr && other->began.line < one->began.line) ? other
                                                                                       : one;
  }

  void judge_watcher(const WatchedKey& key, const std::string& client, OneWatcher& watcher) {
    watchers_ += watcher.is_last ? 1U : 0U;
    if (watcher.answers.empty()) {
      if (!watcher.is_last) return;
      ++behind_;
      for (const auto& [value, write] : key.writes)
        note_unjudged(client, *write);
      return;
    }
    for (const auto [before, call] : std::views::pairwise(watcher.answers))
      reconnections_ += call->asked.stream != before->asked.stream ? 1U : 0U;
    Received received;
    for (const Arrival& arrival : watcher.arrivals) {
      const Broken broken = judge_arrival(key, watcher, arrival, received);
      watcher.sightings.push_back({arrival.call, std::to_string(arrival.event->revision),
                                   broken ? kFatesOfEvents.at(*broken) : nullptr,
                                   broken ? Violations{analysis_.latest()} : Violations{}});
    }
    due_ += received.in_order.size();
    judge_gaps(key, watcher, received);
  }

  // Only its revision names a delete. Once a disk has lost entries, the replicas may give one
  // delete different revisions, so an unknown one need not be invented.
  bool may_be_renumbered_delete(const WatchedKey& key, const Arrival& arrival) const {
    const bool is_delete = arrival.event->type == node::WatchEvent::Type::deletion;
    const bool follows_a_delete =
        !key.deletes.empty() && !arrival.call->precedes(*key.deletes.front());
    const auto has_lost_entries = [&arrival](const replay::Incidents::Outage& outage) {
      return (outage.how == node::ProcessEnd::wiped || outage.how == node::ProcessEnd::damaged) &&
             outage.from <= arrival.call->ended.at;
    };
    return is_delete && follows_a_delete &&
           std::ranges::any_of(record_.incidents.outages(), has_lost_entries);
  }

  // An event breaks one rule at most. Each rule may assume that those before it hold.
  Broken judge_arrival(const WatchedKey& key, const OneWatcher& watcher, const Arrival& arrival,
                       Received& received) {
    if (const Broken broken = judge_was_written(key, arrival)) return broken;
    if (const Broken broken = judge_comes_once(key, watcher, arrival, received)) return broken;
    Broken broken = judge_revision_has_one_value(key, arrival);
    if (!broken) broken = judge_write_has_one_event(key, arrival, received);
    if (!broken) broken = judge_write_has_not_failed(key, arrival);
    if (!broken) broken = judge_order(key, arrival, received);
    received.add(arrival, *key.write_of(arrival));
    return broken;
  }

  Broken judge_was_written(const WatchedKey& key, const Arrival& arrival) {
    const Call* write = key.write_of(arrival);
    if (write != nullptr && !arrival.call->precedes(*write)) return {};
    if (may_be_renumbered_delete(key, arrival))
      return report(kDisagreement, shown(arrival) + ", but no delete had that revision",
                    {arrival.call});
    return report(kEventOfNoWrite, shown(arrival) + ", which nobody had written", {arrival.call});
  }

  Broken judge_comes_once(const WatchedKey& key, const OneWatcher& watcher, const Arrival& arrival,
                          const Received& received) {
    const Call* call = arrival.call;
    if (const auto same = received.events.find({arrival.event->revision, key.write_of(arrival)});
        same != received.events.end()) {
      const Arrival& first = same->second;
      const std::string account =
          fmt::format("{}, and again in {}, {}", shown(first),
                      first.call == call
                          ? "that answer"
                          : fmt::format("{} from {} at {}", call->name(),
                                        node::node_name(call->node), record_.clock(call->ended.at)),
                      between(*first.call, *call));
      return report(kRepeatedEvent, account, {call, first.call});
    }
    if (arrival.event->revision > watcher.floor()) return {};
    return report(kRepeatedEvent,
                  fmt::format("{}, although it watches only after revision {}", shown(arrival),
                              watcher.floor()),
                  {call});
  }

  Broken report_difference(WatchAnomaly anomaly, const WatchedKey& key, const Arrival& first,
                           const Arrival& second) {
    return report(anomaly, fmt::format("{}, but {}", shown(first), shown(second)),
                  {second.call, first.call}, earlier_of(key.write_of(first), key.write_of(second)));
  }

  Broken judge_revision_has_one_value(const WatchedKey& key, const Arrival& arrival) {
    const Arrival* rival = key.rival_of(arrival);
    return rival != nullptr ? report_difference(kDisagreement, key, *rival, arrival) : Broken{};
  }

  Broken judge_write_has_one_event(const WatchedKey& key, const Arrival& arrival,
                                   const Received& received) {
    if (const auto own = received.by_value.find(arrival.event->value);
        own != received.by_value.end()) {
      report_difference(kRepeatedWrite, key, own->second, arrival);
      // Only a loss during the call can have made the server execute it again.
      const Call& write = *key.write_of(arrival);
      Violation& violation = findings_.violations.back();
      if (write.ok()) violation.seen = std::min(violation.seen, write.ended.at);
      return kRepeatedWrite;
    }
    // Where a write may take effect twice, another watcher may have got the other event first.
    const Arrival& of_value = key.by_value.at(arrival.event->value);
    if (*of_value.event == *arrival.event || !model_.writes_once) return {};
    return report_difference(kDisagreement, key, of_value, arrival);
  }

  Broken judge_write_has_not_failed(const WatchedKey& key, const Arrival& arrival) {
    const Call* write = key.write_of(arrival);
    if (!write->failed()) return {};
    return report(kEventOfFailedWrite,
                  fmt::format("{}, although its write {} failed", shown(arrival), write->name()),
                  {arrival.call, write});
  }

  Broken judge_order(const WatchedKey& key, const Arrival& arrival, const Received& received) {
    if (received.in_order.empty()) return {};
    const Call* write = key.write_of(arrival);
    const Arrival* higher = received.last_above(arrival.event->revision);
    const Call* later_write = key.write_of(received.latest_write);
    RAFT_ASSERT(write != nullptr && later_write != nullptr);
    const bool is_overtaken = write->ok() && write->precedes(*later_write);
    if (higher == nullptr && !is_overtaken) return {};
    const Arrival& before = higher != nullptr ? *higher : received.latest_write;
    std::string account = fmt::format("{}, and then {}, {}", shown(before), shown(arrival),
                                      between(*before.call, *arrival.call));
    if (higher != nullptr) {
      add_violation(kOutOfOrder, account, {arrival.call, before.call},
                    is_overtaken ? write : key.write_of(before));
    } else {
      account += fmt::format(". The write {} was acknowledged before the write {} began",
                             write->name(), later_write->name());
      add_violation(kOutOfOrder, account, {arrival.call, before.call, write, later_write}, write);
    }
    return kOutOfOrder;
  }

  // ---- Missing events ----

  // Another watcher's event or an acknowledgement shows that a write took effect.
  void judge_gaps(const WatchedKey& key, OneWatcher& watcher, const Received& received) {
    // The highest revision and the latest write so far, for each arrival.
    std::vector<std::int64_t> revisions;
    std::vector<std::uint32_t> lines;
    for (const Arrival& arrival : received.in_order) {
      revisions.push_back(
          std::max(revisions.empty() ? 0 : revisions.back(), arrival.event->revision));
      lines.push_back(
          std::max(lines.empty() ? 0 : lines.back(), key.write_of(arrival)->began.line));
    }
    const Silences silences(watcher.answers, record_.incidents);
    judge_late_events(key, received, silences);
    bool is_behind = false;
    for (const auto& [value, write] : key.writes) {
      const auto elsewhere = key.by_value.find(value);
      const Arrival* other = elsewhere == key.by_value.end() ? nullptr : &elsewhere->second;
      if (received.by_value.contains(value) || !is_due(key, watcher, *write, other)) continue;
      // The first arrival that must come after it.
      auto next = static_cast<std::ptrdiff_t>(lines.size());
      if (write->ok()) next = std::ranges::upper_bound(lines, write->ended.line) - lines.begin();
      if (other != nullptr) {
        next = std::min(
            next, std::ranges::upper_bound(revisions, other->event->revision) - revisions.begin());
      }
      const Gap gap{.write = write, .elsewhere = other, .next = static_cast<std::size_t>(next)};
      const bool is_reported = judge_silence(key, watcher, received, gap, silences);
      if (is_reported) continue;
      if (next < std::ssize(lines)) {
        report_gap(key, watcher, received, gap);
      } else if (watcher.is_last) {
        is_behind = true;
        note_unjudged(watcher.answers.front()->client, *write);
      }
    }
    behind_ += is_behind ? 1U : 0U;
  }

  // An event that arrives only after a reconnection does not excuse the stream that withheld it.
  void judge_late_events(const WatchedKey& key, const Received& received,
                         const Silences& silences) {
    for (const Arrival& arrival : received.in_order) {
      const Call& write = *key.write_of(arrival);
      if (!write.ok()) continue;
      const auto silence = silences.of_open_stream(write, write.ended.at, arrival.call);
      if (!silence) continue;
      const Call& last = *silence->last;
      const std::string account = fmt::format(
          "{}, but {} got it only at {}, although its watch answered until {}, {}",
          evidence_of(Gap{.write = &write}), last.client, record_.clock(arrival.call->ended.at),
          record_.clock(last.ended.at), between(*silence->first, last));
      add_violation(kSilent, account, {&last, &write}, &write).late =
          Timing{silence->first->ended.at, silence->excess};
      return;
    }
  }

  // The finish waits until each watcher has its write. Only that shows that no event is missing.
  void note_unjudged(const std::string& client, const Call& write) {
    if (!write.is_final() || !write.ok() || !doubt_.empty()) return;
    doubt_ = fmt::format(
        "{} never got the last write to {}, but its watch did not answer for long enough to tell "
        "whether the event is missing",
        client, evidence::in_quotes(write.key));
  }

  // The write took effect, and the watcher has asked for its event.
  static bool is_due(const WatchedKey& key, const OneWatcher& watcher, const Call& write,
                     const Arrival* elsewhere) {
    if (elsewhere != nullptr) return elsewhere->event->revision > watcher.floor();
    if (write.reply.revision != 0) return write.reply.revision > watcher.floor();
    if (!write.ok() || watcher.floor() == 0) return write.ok();
    const auto start = key.by_revision.lower_bound(watcher.floor());
    const Call* earlier = start == key.by_revision.end() ? nullptr : key.write_of(start->second);
    return earlier != nullptr && earlier->ok() && earlier->precedes(write);
  }

  std::string evidence_of(const Gap& gap) const {
    if (gap.elsewhere != nullptr) return shown(*gap.elsewhere);
    const Call& write = *gap.write;
    if (write.op == node::OpKind::remove) {
      return fmt::format("{} acknowledged the delete {} of {} as revision {} at {}",
                         node::node_name(write.node), write.name(), evidence::in_quotes(write.key),
                         write.reply.revision, record_.clock(write.ended.at));
    }
    return fmt::format("{} acknowledged the write {} of {} to {} at {}",
                       node::node_name(write.node), write.name(),
                       evidence::in_quotes(write.asked.value), evidence::in_quotes(write.key),
                       record_.clock(write.ended.at));
  }

  // The write itself may be lost. Or an earlier one that the watcher got is, and this one has a
  // revision that the watcher had passed by then.
  const Call* loss_behind(const WatchedKey& key, const Received& received, const Gap& gap) const {
    if (gap.elsewhere != nullptr) {
      // The first arrival with that revision or a higher one.
      std::size_t passed = gap.next;
      if (passed > 0 &&
          received.in_order[passed - 1].event->revision == gap.elsewhere->event->revision)
        --passed;
      if (passed < received.in_order.size())
        return earlier_of(gap.write, key.write_of(received.in_order[passed]));
    }
    const auto passed = std::find_if(
        received.in_order.rend() - static_cast<std::ptrdiff_t>(gap.next), received.in_order.rend(),
        [&](const Arrival& arrival) { return is_before(key, arrival, *gap.write); });
    if (passed == received.in_order.rend()) return gap.write;
    // Each write of an undisturbed time takes a new revision, which bounds for how long they can
    // stay below that one.
    const raft::Time began = gap.write->began.at;
    const raft::Time since =
        std::max(passed->call->ended.at, record_.incidents.stable_since(began));
    const std::int64_t writes_between =
        (std::ranges::lower_bound(write_ends_, began) - write_ends_.begin()) -
        (std::ranges::upper_bound(write_starts_, since) - write_starts_.begin());
    const std::int64_t least_revision =
        gap.elsewhere != nullptr ? gap.elsewhere->event->revision : 1 + writes_between;
    return least_revision <= passed->event->revision ? key.write_of(*passed) : gap.write;
  }

  // Its write took effect before `write` began.
  static bool is_before(const WatchedKey& key, const Arrival& arrival, const Call& write) {
    return arrival.call->precedes(write) || key.write_of(arrival)->precedes(write);
  }

  Violation& add_gap(WatchAnomaly anomaly, std::string account, OneWatcher& watcher, const Gap& gap,
                     std::initializer_list<const Call*> proof, const Call* missing) {
    ++due_;
    Violation& violation = add_violation(anomaly, std::move(account), proof, missing);
    violation.subject_at = std::min(violation.seen, gap.written());
    violation.seen = std::max(violation.seen, gap.written());
    const std::string name =
        gap.elsewhere ? std::to_string(gap.elsewhere->event->revision) : gap.write->asked.value;
    watcher.sightings.push_back({*proof.begin(), name, "missing", {analysis_.latest()}});
    return violation;
  }

  void report_gap(const WatchedKey& key, OneWatcher& watcher, const Received& received,
                  const Gap& gap) {
    RAFT_ASSERT(gap.next < received.in_order.size());
    const Arrival& after = received.in_order[gap.next];
    const Arrival* before = gap.next == 0 ? nullptr : &received.in_order[gap.next - 1];
    const Call* earlier = before != nullptr ? before->call : watcher.answers.front();
    const std::string account = fmt::format(
        "{}, but {} went from revision {} to {} without it, {}", evidence_of(gap),
        after.call->client, before != nullptr ? before->event->revision : watcher.floor(),
        after.event->revision, between(*earlier, *after.call));
    add_gap(kMissingEvent, account, watcher, gap, {after.call, earlier, gap.witness(), gap.write},
            loss_behind(key, received, gap));
  }

  // The event of a concurrent write may stand for this one, if the system merges changes.
  static bool follows_all(const WatchedKey& key, const Received& received, const Gap& gap) {
    if (gap.next == 0) return true;
    const Arrival& last = received.in_order[gap.next - 1];
    if (gap.elsewhere != nullptr) return gap.elsewhere->event->revision > last.event->revision;
    return is_before(key, last, *gap.write);
  }

  // Reports the gap if the watch has answered without events for long enough since the write.
  bool judge_silence(const WatchedKey& key, OneWatcher& watcher, const Received& received,
                     const Gap& gap, const Silences& silences) {
    const bool is_last = gap.next == received.in_order.size();
    const Call* until = is_last ? nullptr : received.in_order[gap.next].call;
    auto silence = silences.of_open_stream(*gap.write, gap.written(), until);
    const bool has_slept = silence && follows_all(key, received, gap);
    if (!has_slept) silence = is_last ? silences.at_the_end(gap.written()) : std::nullopt;
    if (!silence) return false;
    const Call& last = *silence->last;
    const std::string account = fmt::format(
        "{}, but {} never got it, although its watch answered until {}, {}", evidence_of(gap),
        last.client, record_.clock(last.ended.at), between(*silence->first, last));
    add_gap(has_slept ? kSilent : kMissingEvent, account, watcher, gap,
            {&last, gap.witness(), gap.write}, loss_behind(key, received, gap))
        .late = Timing{silence->first->ended.at, silence->excess};
    return true;
  }

  const Record& record_;
  const Model& model_;
  std::map<std::string, WatchedKey> keys_;
  std::deque<Call> repeatable_deletes_;
  std::vector<raft::Time> write_starts_, write_ends_;  // of the acknowledged ones, sorted
  std::uint64_t events_ = 0;
  std::uint64_t due_ = 0;  // events without duplicates, and those that are missing
  std::uint64_t watchers_ = 0;
  std::uint64_t reconnections_ = 0;
  std::uint64_t behind_ = 0;  // watchers whose last events could not be judged
  std::string doubt_;         // why an event that did not come proves nothing
  Analysis analysis_;
  Findings& findings_ = analysis_.findings;
};

}  // namespace

Analysis decide_watch(const Record& record, const Model& model) {
  return WatchDecision(record, model).decide();
}

}  // namespace workloads
