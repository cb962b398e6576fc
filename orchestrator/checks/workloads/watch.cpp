// SPDX-License-Identifier: Apache-2.0
// The workload `watch`: every watcher gets every write of its key once, in the order of the writes.
// Written values are unique, so an event names its write.
#include <algorithm>
#include <array>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/workloads/findings.h"
#include "orchestrator/evidence/describe.h"

namespace checks::workloads {
namespace {

// The gravest first.
enum WatchHarm : std::uint8_t {
  kEventOfNoWrite,
  kEventOfFailedWrite,
  kDisagreement,
  kOutOfOrder,
  kRepeatedEvent,
  kRepeatedWrite,
  kMissingEvent,
  kWatchHarms,
};
constexpr std::array<Rule, kWatchHarms> kWatchRules = {{
    {"Never written: an event has a value that a client wrote to its key.", "events of no write"},
    {"Event of a failed write: a write that has failed for certain has no effect.",
     "events of failed writes"},
    {"Watchers disagree: a revision of a key has the same value for all watchers.",
     "events on which watchers disagree"},
    {"Event out of order: a watcher gets the events in the order of the writes.",
     "events out of order"},
    {"Repeated event: a watcher gets each event once, also after a reconnection.",
     "events repeated"},
    {"Repeated event: a write takes effect at most once, so it has one event.",
     "events of writes that took effect again"},
    {"Missing event: a watcher gets every event, also across a reconnection.", "events missing"},
}};

// An event as a watcher got it.
struct Arrival {
  const Call* call = nullptr;
  const node::WatchEvent* event = nullptr;
};

struct OneWatcher {
  std::vector<const Call*> answers;
  std::vector<Arrival> arrivals;
  std::size_t lane = 0;

  // It has not asked for the events up to this revision.
  std::int64_t floor() const { return answers.front()->asked.after; }
};

struct WatchedKey {
  std::map<std::string, const Call*> writes;  // by value
  std::map<std::string, OneWatcher> watchers;
  // The first arrival at any watcher.
  std::map<std::int64_t, Arrival> by_revision;
  std::map<std::string, Arrival> by_value;

  const Call* write_of(const Arrival& arrival) const {
    const auto found = writes.find(arrival.event->value);
    return found == writes.end() ? nullptr : found->second;
  }
};

// What one watcher has got so far, without copies and without events of no write.
struct Received {
  std::vector<Arrival> in_order;  // of their arrival
  std::map<std::int64_t, Arrival> by_revision;
  std::map<std::string, Arrival> by_value;
  Arrival latest_write;  // the event whose write began last
};

class WatchDecision {
 public:
  explicit WatchDecision(const Record& record) : record_(record) {}

  Findings decide() {
    collect();
    if (!findings_.unknown.empty()) return std::move(findings_);
    findings_.picture.title = "Writes, and the events of each watcher with their revisions";
    findings_.picture.legend = {{Tone::good, "write or event"},
                                {Tone::plain, "reconnection"},
                                {Tone::open, "outcome unknown"},
                                {Tone::documented, "as documented"},
                                {Tone::wrong, "violation"}};
    for (auto& [name, key] : keys_) {
      if (!key.watchers.empty()) draw_writes(name, key);
      for (auto& [client, watcher] : key.watchers) {
        watcher.lane = findings_.picture.add_lane(fmt::format("{} {}", name, client));
        judge_watcher(key, client, watcher);
      }
    }
    const std::uint64_t due = distinct_ + breaches_[kMissingEvent].size();
    for (std::size_t harm = 0; harm < kWatchHarms; ++harm) {
      findings_.weigh(record_, kWatchRules[harm], harm == kMissingEvent ? due : events_,
                      std::move(breaches_[harm]));
    }
    findings_.saw = fmt::format("{} at {}, with {}", evidence::count(events_, "event"),
                                evidence::count(watchers_, "watcher"),
                                evidence::count(reconnections_, "reconnection"));
    if (behind_ > 0) {
      findings_.saw += fmt::format("; {} had no time to get the last write",
                                   evidence::count(behind_, "watcher"));
    }
    if (events_ == 0) findings_.unknown = "no watcher got an event, so nothing was judged";
    if (!doubt_.empty()) findings_.unknown = doubt_;
    return std::move(findings_);
  }

 private:
  void collect() {
    std::vector<const Call*> answers;
    for (const Call& call : record_.calls) {
      if (call.op == node::OpKind::watch) keys_[call.key].watchers.try_emplace(call.client);
      if (call.op == node::OpKind::watch && call.ok()) answers.push_back(&call);
    }
    // Steps may use other keys as registers, whose values need not be unique.
    for (const Call& call : record_.calls) {
      if (call.op != node::OpKind::put || !keys_.contains(call.key)) continue;
      if (!keys_[call.key].writes.emplace(call.asked.value, &call).second)
        findings_.unknown = fmt::format("{} writes a value for the second time", call.name());
    }
    std::ranges::sort(answers, {}, [](const Call* call) { return call->ended.line; });
    for (const Call* call : answers) {
      WatchedKey& key = keys_[call->key];
      OneWatcher& watcher = key.watchers[call->client];
      watcher.answers.push_back(call);
      for (const node::WatchEvent& event : call->reply.events) {
        watcher.arrivals.push_back({call, &event});
        key.by_revision.try_emplace(event.revision, watcher.arrivals.back());
        key.by_value.try_emplace(event.value, watcher.arrivals.back());
        ++events_;
      }
    }
  }

  // "c1/7 got "c3.17" as revision 7 of w1 from n2 at 4.120 s"
  std::string shown(const Arrival& arrival) const {
    const Call& call = *arrival.call;
    return fmt::format("{} got {} as revision {} of {} from {} at {}", call.name(),
                       evidence::in_quotes(arrival.event->value), arrival.event->revision, call.key,
                       node::node_name(call.node), record_.clock(call.ended.at, 3));
  }
  static const char* between(const Call& earlier, const Call& later) {
    return earlier.asked.stream == later.asked.stream ? "on the same stream"
                                                      : "across a reconnection";
  }

  // The first of `proof` is the wrong answer. Returns the tone of the breach.
  Tone add_breach(WatchHarm harm, std::string account, std::initializer_list<const Call*> proof) {
    const raft::Time at = (*proof.begin())->ended.at;
    Breach breach{at, at, std::move(account), {}};
    for (const Call* call : proof) {
      if (call != nullptr && std::ranges::count(breach.lines, call->ended.where()) == 0)
        breach.lines.push_back(call->ended.where());
    }
    const node::Promises& promises = record_.promises();
    breach.allowed =
        (harm == kMissingEvent && promises.events == node::Delivery::at_most_once) ||
        (harm == kRepeatedEvent && promises.events == node::Delivery::at_least_once) ||
        ((harm == kRepeatedWrite || harm == kEventOfFailedWrite) && !promises.writes_once);
    if (harm != kEventOfNoWrite) breach.allow_after(record_.excuse_before(at));
    return breaches_[harm].emplace_back(std::move(breach)).tone();
  }

  void judge_watcher(const WatchedKey& key, const std::string& client, const OneWatcher& watcher) {
    ++watchers_;
    if (watcher.answers.empty()) {
      ++behind_;
      for (const auto& [value, write] : key.writes)
        note_unjudged(client, *write);
      return;
    }
    for (std::size_t i = 1; i < watcher.answers.size(); ++i) {
      const Call& call = *watcher.answers[i];
      if (call.asked.stream == watcher.answers[i - 1]->asked.stream) continue;
      ++reconnections_;
      findings_.picture.shapes.push_back(
          {watcher.lane, call.began.at, call.began.at, Tone::plain, call.ended.line});
    }
    Received received;
    for (const Arrival& arrival : watcher.arrivals) {
      const auto [tone, word] = judge_arrival(key, watcher, arrival, received);
      draw(watcher, *arrival.call, tone, fmt::format("{}{}", arrival.event->revision, word));
    }
    distinct_ += received.in_order.size();
    judge_gaps(key, watcher, received);
  }

  // Returns how the picture shows the event.
  std::pair<Tone, const char*> judge_arrival(const WatchedKey& key, const OneWatcher& watcher,
                                             const Arrival& arrival, Received& received) {
    const Call* call = arrival.call;
    const node::WatchEvent& event = *arrival.event;
    const Call* write = key.write_of(arrival);
    if (write == nullptr || call->precedes(*write)) {
      return {add_breach(kEventOfNoWrite, shown(arrival) + ", which nobody had written", {call}),
              " never written"};
    }
    const auto same = received.by_revision.find(event.revision);
    if (same != received.by_revision.end() && same->second.event->value == event.value) {
      const Call& first = *same->second.call;
      const std::string account =
          fmt::format("{}, and again in {}, {}", shown(same->second),
                      &first == call ? "that answer" : call->name(), between(first, *call));
      return {add_breach(kRepeatedEvent, account, {call, same->second.call}), " repeated"};
    }
    if (event.revision <= watcher.floor()) {
      const std::string account = fmt::format("{}, although it watches only after revision {}",
                                              shown(arrival), watcher.floor());
      return {add_breach(kRepeatedEvent, account, {call}), " repeated"};
    }
    std::pair<Tone, const char*> look = judge_identity(key, arrival, received);
    if (look.first == Tone::good) look = judge_order(key, arrival, received);
    received.in_order.push_back(arrival);
    received.by_revision.try_emplace(event.revision, arrival);
    received.by_value.try_emplace(event.value, arrival);
    const Arrival& latest = received.latest_write;
    if (latest.call == nullptr || key.write_of(latest)->began.line < write->began.line)
      received.latest_write = arrival;
    return look;
  }

  // A revision has one value, and a value one revision.
  std::pair<Tone, const char*> judge_identity(const WatchedKey& key, const Arrival& arrival,
                                              const Received& received) {
    const Call* call = arrival.call;
    const Call* write = key.write_of(arrival);
    const auto differs = [&](WatchHarm harm, const Arrival& first) {
      return add_breach(harm, fmt::format("{}, but {}", shown(first), shown(arrival)),
                        {call, first.call});
    };
    const Arrival& of_revision = key.by_revision.at(arrival.event->revision);
    if (*of_revision.event != *arrival.event)
      return {differs(kDisagreement, of_revision), " differs"};
    if (const auto own = received.by_value.find(arrival.event->value);
        own != received.by_value.end()) {
      return {differs(kRepeatedWrite, own->second), " written again"};
    }
    // Where a write may take effect twice, another watcher may have got the other event first.
    const Arrival& of_value = key.by_value.at(arrival.event->value);
    if (*of_value.event != *arrival.event && record_.promises().writes_once)
      return {differs(kDisagreement, of_value), " differs"};
    if (!write->failed()) return {Tone::good, ""};
    const std::string account =
        fmt::format("{}, although its write {} failed", shown(arrival), write->name());
    return {add_breach(kEventOfFailedWrite, account, {call, write}), " of a failed write"};
  }

  std::pair<Tone, const char*> judge_order(const WatchedKey& key, const Arrival& arrival,
                                           const Received& received) {
    if (received.in_order.empty()) return {Tone::good, ""};
    const Arrival& highest = received.by_revision.rbegin()->second;
    const Call* write = key.write_of(arrival);
    const Call* later_write = key.write_of(received.latest_write);
    const bool goes_back = arrival.event->revision < highest.event->revision;
    if (!goes_back && !(write->ok() && write->precedes(*later_write))) return {Tone::good, ""};
    const Arrival& before = goes_back ? highest : received.latest_write;
    std::string account = fmt::format("{}, and then {}, {}", shown(before), shown(arrival),
                                      between(*before.call, *arrival.call));
    if (goes_back)
      return {add_breach(kOutOfOrder, account, {arrival.call, before.call}), " out of order"};
    account += fmt::format(". The write {} was acknowledged before the write {} began",
                           write->name(), later_write->name());
    return {add_breach(kOutOfOrder, account, {arrival.call, before.call, write, later_write}),
            " out of order"};
  }

  // ---- Missing events ----

  // Another watcher's event or an acknowledgement shows that a write took effect.
  void judge_gaps(const WatchedKey& key, const OneWatcher& watcher, const Received& received) {
    // The highest revision and the latest write so far, for each arrival.
    std::vector<std::int64_t> revisions;
    std::vector<std::uint32_t> lines;
    for (const Arrival& arrival : received.in_order) {
      revisions.push_back(
          std::max(revisions.empty() ? 0 : revisions.back(), arrival.event->revision));
      lines.push_back(
          std::max(lines.empty() ? 0 : lines.back(), key.write_of(arrival)->began.line));
    }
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
      if (next < std::ssize(lines)) {
        report_gap(watcher, *write, other, received, static_cast<std::size_t>(next));
      } else if (!judge_silence(watcher, *write, other)) {
        is_behind = true;
        note_unjudged(watcher.answers.front()->client, *write);
      }
    }
    behind_ += is_behind ? 1U : 0U;
  }

  // The finish waits until each watcher has its write. Only that shows that no event is missing.
  void note_unjudged(const std::string& client, const Call& write) {
    if (!write.is_final() || !write.ok() || !doubt_.empty()) return;
    doubt_ = fmt::format(
        "{} never got the last write to {}, but its watch did not answer for long enough to tell "
        "whether the event is missing",
        client, write.key);
  }

  // The write took effect, and the watcher has asked for its event.
  static bool is_due(const WatchedKey& key, const OneWatcher& watcher, const Call& write,
                     const Arrival* elsewhere) {
    if (elsewhere != nullptr) return elsewhere->event->revision > watcher.floor();
    if (!write.ok() || watcher.floor() == 0) return write.ok();
    const auto start = key.by_revision.lower_bound(watcher.floor());
    const Call* earlier = start == key.by_revision.end() ? nullptr : key.write_of(start->second);
    return earlier != nullptr && earlier->ok() && earlier->precedes(write);
  }

  // When a client knew that the write had taken effect.
  static raft::Time written_by(const Call& write, const Arrival* elsewhere) {
    return write.ok() || elsewhere == nullptr ? write.ended.at : elsewhere->call->ended.at;
  }

  std::string evidence_of(const Call& write, const Arrival* elsewhere) const {
    if (elsewhere != nullptr) return shown(*elsewhere);
    return fmt::format(
        "{} acknowledged the write {} of {} to {} at {}", node::node_name(write.node), write.name(),
        evidence::in_quotes(write.asked.value), write.key, record_.clock(write.ended.at, 3));
  }
  static std::string label_of_gap(const Call& write, const Arrival* elsewhere) {
    return (elsewhere ? std::to_string(elsewhere->event->revision) : write.asked.value) +
           " missing";
  }

  void report_gap(const OneWatcher& watcher, const Call& write, const Arrival* elsewhere,
                  const Received& received, std::size_t next) {
    const Arrival& after = received.in_order[next];
    const Call* before = next == 0 ? watcher.answers.front() : received.in_order[next - 1].call;
    const std::string account =
        fmt::format("{}, but {} went from revision {} to {} without it, {}",
                    evidence_of(write, elsewhere), after.call->client,
                    next == 0 ? watcher.floor() : received.in_order[next - 1].event->revision,
                    after.event->revision, between(*before, *after.call));
    add_breach(kMissingEvent, account,
               {after.call, before, elsewhere ? elsewhere->call : nullptr, &write});
    // After an allowed loss, a new write may get a revision that the watcher passed long ago.
    Breach& gap = breaches_[kMissingEvent].back();
    gap.allow_after(record_.excuse_before(written_by(write, elsewhere)));
    draw(watcher, *after.call, gap.tone(), label_of_gap(write, elsewhere));
  }

  // Nothing later has arrived either. Returns whether the watcher has waited for long enough.
  bool judge_silence(const OneWatcher& watcher, const Call& write, const Arrival* elsewhere) {
    const raft::Duration patience =
        std::max<raft::Duration>(10 * record_.election_timeout, std::chrono::seconds(1));
    const Call& last = *watcher.answers.back();
    const raft::Time written = written_by(write, elsewhere);
    const raft::Time since = std::max(written, record_.calm_since(last.ended.at));
    // A long time without an answer counts only in part, since no stream may have been open.
    raft::Duration waited{};
    const Call* first = &last;
    for (auto call = watcher.answers.rbegin() + 1; call != watcher.answers.rend(); ++call) {
      if ((*call)->ended.at < since || !first->reply.events.empty()) break;
      waited += std::min(first->ended.at - (*call)->ended.at, patience / 4);
      first = *call;
    }
    if (waited <= patience) return false;
    const std::string account =
        fmt::format("{}, but {} never got it, although its watch answered until {}, {}",
                    evidence_of(write, elsewhere), last.client, record_.clock(last.ended.at, 3),
                    between(*first, last));
    const bool is_allowed = record_.promises().events == node::Delivery::at_most_once ||
                            record_.excuse_before(last.ended.at) != nullptr;
    const raft::Duration stalls = record_.allowance_for_stalls(first->ended.at, last.ended.at);
    if (!is_allowed && waited <= patience + stalls) {
      doubt_ = account + ". The reason may be that the machine stalled.";
      return false;
    }
    const Tone tone =
        add_breach(kMissingEvent, account, {&last, elsewhere ? elsewhere->call : nullptr, &write});
    draw(watcher, last, tone, label_of_gap(write, elsewhere));
    return true;
  }

  // ---- The picture ----

  void draw(const OneWatcher& watcher, const Call& call, Tone tone, std::string label) {
    findings_.picture.shapes.push_back(
        {watcher.lane, call.ended.at, call.ended.at, tone, call.ended.line, std::move(label)});
  }

  void draw_writes(const std::string& name, const WatchedKey& key) {
    const std::size_t lane = findings_.picture.add_lane(name + " writes");
    for (const auto& [value, write] : key.writes) {
      if (write->failed()) continue;
      findings_.picture.shapes.push_back({lane, write->ended.at, write->ended.at,
                                          write->ok() ? Tone::good : Tone::open, write->ended.line,
                                          value});
    }
  }

  const Record& record_;
  std::map<std::string, WatchedKey> keys_;
  std::array<std::vector<Breach>, kWatchHarms> breaches_;
  std::uint64_t events_ = 0;
  std::uint64_t distinct_ = 0;  // events without their copies
  std::uint64_t watchers_ = 0;
  std::uint64_t reconnections_ = 0;
  std::uint64_t behind_ = 0;  // watchers whose last events could not be judged
  std::string doubt_;         // why an event that did not come proves nothing
  Findings findings_;
};

}  // namespace

Findings decide_watch(const Record& record) {
  return WatchDecision(record).decide();
}

}  // namespace checks::workloads
