// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/service.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "node/protocol/requests.h"
#include "raft/assert.h"

namespace replay {
namespace {

constexpr std::chrono::milliseconds kMinRest{500};  // a quarter of the shortest grace
constexpr std::chrono::milliseconds kQuick{50};

// Only the clients of the workload, c1 and so on, try every node.
bool is_of_workload(std::string_view client) {
  const auto is_digit = [](unsigned char letter) { return std::isdigit(letter) != 0; };
  return client.size() > 1 && client[0] == 'c' && std::ranges::all_of(client.substr(1), is_digit);
}

bool is_of_class(const evidence::AnsweredLate& late, const RequestClass& of) {
  if (of == kOperations) return true;
  if (!of.queue.empty()) {
    if (!late.queue_class.empty()) return late.queue_class == of.text();
    if (late.client == evidence::ServiceProbed::kClient) return false;  // no probe uses a queue
  }
  return late.reads.value_or(of.reads) == of.reads;
}

// The cluster has worked on the request, and has turned it down for its content.
bool is_mismatch(const evidence::Operation& outcome) {
  return outcome.error == node::ClientError::mismatch;
}

// An aborted transaction is a failure instead. If a rival has won, that success ends the outage.
bool is_refusal(const evidence::Operation& outcome) {
  return is_mismatch(outcome) && outcome.op != node::OpKind::txn;
}

TimedRequest failed_request(Interval time, evidence::Where where) {
  TimedRequest request{time};
  request.where = where;
  return request;
}

std::vector<Outage> clipped(std::vector<Outage> outages, Interval within) {
  for (Outage& one : outages) {
    one.from = std::max(one.from, within.from);
    one.to = std::min(one.to, within.to);
  }
  std::erase_if(outages, [](const Outage& one) { return one.to <= one.from; });
  return outages;
}

std::vector<Outage> united(std::vector<Outage> all, const std::vector<Outage>& more) {
  all.insert(all.end(), more.begin(), more.end());
  std::ranges::stable_sort(all, {}, &Outage::from);
  std::vector<Outage> disjoint;
  for (const Outage& one : all) {
    if (disjoint.empty() || disjoint.back().to <= one.from) {
      disjoint.push_back(one);
    } else {
      disjoint.back().to = std::max(disjoint.back().to, one.to);
    }
  }
  return disjoint;
}

// The longest time that the workload leaves between two requests by chance. It is a Poisson
// process, so one interval in 160,000 is 12 times the mean. The rests must not inflate that mean:
// each silence is compared with the shorter intervals, once those are the majority.
raft::Duration longest_usual_pause(std::span<const Interval> silences, Interval workload_time,
                                   std::int64_t intervals) {
  RAFT_ASSERT(intervals > 0);
  constexpr std::int64_t kMeansPerRest = 12;
  std::vector<raft::Duration> lengths;
  for (const Interval& one : silences) {
    if (workload_time.from <= one.from && one.to <= workload_time.to)
      lengths.push_back(one.to - one.from);
  }
  std::ranges::sort(lengths, std::greater{});
  raft::Duration total = workload_time.to - workload_time.from;
  raft::Duration limit = kMeansPerRest * total / intervals;
  std::int64_t shorter = intervals;
  for (const raft::Duration length : lengths) {
    total -= length;
    --shorter;
    if (2 * shorter <= intervals) break;
    RAFT_ASSERT(shorter > 0);
    const raft::Duration limit_without_it = kMeansPerRest * total / shorter;
    if (length > limit_without_it) limit = limit_without_it;
  }
  return limit;
}

}  // namespace

std::string RequestClass::text() const {
  return std::string(name) + (queue.empty() ? "" : " of " + queue);
}

std::optional<RequestClass> read_or_write(const node::Operation& operation) {
  return node::only_reads(operation) ? kReads : kWrites;
}

void Service::on_invoke(const evidence::Operation& event) {
  if (is_of_workload(event.client)) {
    if (invocations_ == 0) workload_time_.from = event.at;
    ++invocations_;
    workload_time_.to = event.at;
  }
  const bool ends_silence = waiting_ == 0 && idle_since_ && event.at - *idle_since_ >= kMinRest;
  if (ends_silence) silences_.push_back({*idle_since_, event.at});
  ++waiting_;
  // Only a transaction's value tells its class, and a register's may be large.
  const std::string value = node::is_of_register(event.op) ? "" : event.value;
  std::optional<Open>& open = open_[event.client];
  open.reset();
  if (auto of = classifier_({.kind = event.op, .key = event.key, .value = value, .expected = {}}))
    open = {.since = event.at, .of = *std::move(of), .has_clerk = event.node == raft::NodeId{}};
}

void Service::on_operation(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  if (!is_precise_ && !is_of_workload(event.client)) return;
  if (event.phase == Phase::invoke) return on_invoke(event);
  if (waiting_ == 1) idle_since_ = event.at;
  if (waiting_ > 0) --waiting_;
  const std::optional<Open> open = std::exchange(open_[event.client], std::nullopt);
  if (!open || event.error == node::ClientError::malformed) return;

  Sent request;
  request.from = std::min(open->since, event.at);
  request.to = event.at;
  request.has_succeeded = event.phase == Phase::ok;
  request.where = event.where;
  request.attempts = open->has_clerk ? 0 : event.attempts;
  request.node = is_mismatch(event) ? raft::NodeId{} : event.node;
  request.is_of_queue = !open->of.queue.empty();
  for (Series* series : {&series_[open->of], &series_[kOperations]}) {
    if (is_refusal(event)) {
      series->was_refused = true;
    } else {
      add(*series, request);
    }
  }
}

// Merging the quick successes keeps the memory proportional to the faults. A long run is coarser.
void Service::add(Series& series, const Sent& request) const {
  RAFT_ASSERT(request.from <= request.to);
  constexpr std::size_t kMany = 10'000;
  const bool follows_refusal = series.was_refused;
  series.was_refused = false;
  if (series.requests.empty()) return series.requests.push_back(request);
  Sent& last = series.requests.back();
  if (follows_refusal && request.from - last.served_until() >= kMinRest)
    series.refusals.push_back({last.served_until(), request.from});

  const std::chrono::milliseconds quick = series.requests.size() < kMany ? kQuick : 20 * kQuick;
  // If it was open before `last` succeeded, that part of its wait may be the only sign of an
  // outage.
  const raft::Time waited_since =
      request.from < last.to ? request.from : std::max(request.from, last.served_until());
  const bool is_quick = request.to - waited_since < quick;
  // Another client may have waited throughout a long silence of this one.
  const bool is_close = request.to - last.served_until() < std::chrono::seconds(1);
  if (!is_precise_ && last.has_succeeded && request.has_succeeded && is_quick && is_close) {
    last.served_for = std::max(last.served_for, request.to - last.to);
  } else {
    series.requests.push_back(request);
  }
}

void Service::on_fault(const evidence::FaultEvent& event) {
  if (const auto* late = std::get_if<evidence::AnsweredLate>(&event.detail))
    late_answers_.push_back({event.at, *late});
  const auto* probe = std::get_if<evidence::ServiceProbed>(&event.detail);
  if (probe == nullptr) return;
  has_probes_ = true;
  if (probe->served) return;
  failed_probes_[probe->reads ? kReads : kWrites].push_back(
      failed_request({.from = std::min(probe->asked_at, event.at), .to = event.at}, event.where));
}

std::vector<RequestClass> Service::classes() const {
  std::vector<RequestClass> all{kOperations};
  for (const RequestClass* of : {&kWrites, &kReads}) {
    const auto is_open = [of](const auto& one) { return one.second && one.second->of == *of; };
    if (series_.contains(*of) || failed_probes_.contains(*of) ||
        std::ranges::any_of(open_, is_open))
      all.push_back(*of);
  }
  for (const auto& [of, series] : series_)
    if (!of.queue.empty()) all.push_back(of);
  return all;
}

std::vector<Service::Sent> Service::requests(const RequestClass& of, Interval within) const {
  std::vector<Sent> found;
  if (const auto series = series_.find(of); series != series_.end()) {
    const std::vector<Sent>& all = series->second.requests;
    std::copy_if(std::ranges::lower_bound(all, within.from, {}, &Sent::served_until), all.end(),
                 std::back_inserter(found), [&](const Sent& one) { return one.from <= within.to; });
  }
  // Only a running scenario asks while requests are still open.
  for (const auto& [client, open] : open_) {
    if (is_precise_ && open && (of == kOperations || open->of == of) && open->since <= within.to)
      found.push_back(Sent{failed_request({.from = open->since, .to = within.to}, {})});
  }
  return found;
}

// A workload with a low rate pauses for longer, and has not rested.
std::vector<Interval> Service::rests(const RequestClass& of, raft::Duration grace) const {
  const auto intervals = std::max<std::int64_t>(static_cast<std::int64_t>(invocations_) - 1, 1);
  const raft::Duration usual_pause =
      invocations_ == 0 ? raft::Duration{}
                        : longest_usual_pause(silences_, workload_time_, intervals);
  std::vector<Interval> all;
  const auto add_longer_than = [&](const std::vector<Interval>& pauses, raft::Duration limit) {
    std::ranges::copy_if(pauses, std::back_inserter(all), [&](Interval one) {
      return one.to - one.from > std::max(limit, grace / 4);
    });
  };
  add_longer_than(silences_, usual_pause);
  // The server has answered in these, so it gets the benefit of the doubt sooner.
  if (const auto series = series_.find(of); series != series_.end())
    add_longer_than(series->second.refusals, usual_pause / 3);
  return all;
}

// A round of probes begins when the last one has failed, so any pause between two ends the outage.
std::vector<Outage> Service::outages_by_probes(const RequestClass& of, Interval within) const {
  const auto probes = failed_probes_.find(of);
  if (probes == failed_probes_.end()) return {};
  const std::vector<TimedRequest>& all = probes->second;
  const auto first = std::ranges::lower_bound(all, within.from, {}, &TimedRequest::to);
  const auto end = std::ranges::upper_bound(first, all.end(), within.to, {}, &TimedRequest::from);
  constexpr std::array kAlways{Interval{raft::Time::min(), raft::Time::max()}};
  return clipped(outages_of({first, end}, kAlways), within);
}

std::vector<Outage> Service::outages(const RequestClass& of, Interval within,
                                     raft::Duration grace) const {
  std::vector<TimedRequest> timed;
  for (const Sent& one : requests(of, within)) {
    // Its first attempt shows that the outage still went on. A quick retry is only a redirect.
    const bool has_failed_first =
        one.has_succeeded && one.attempts > 1 && one.to - one.from >= kQuick;
    if (has_failed_first)
      timed.push_back(failed_request({.from = one.from, .to = one.from}, one.where));
    timed.push_back(one);
  }
  return united(clipped(outages_of(std::move(timed), rests(of, grace)), within),
                outages_by_probes(of, within));
}

std::optional<raft::Time> Service::last_success(const RequestClass& of, raft::Time by) const {
  const auto series = series_.find(of);
  if (series == series_.end()) return std::nullopt;
  const std::vector<Sent>& all = series->second.requests;
  const auto last = std::find_if(all.rbegin(), all.rend(), [by](const Sent& one) {
    return one.has_succeeded && one.to <= by;
  });
  return last == all.rend() ? std::nullopt : std::optional(last->served_until());
}

std::vector<raft::Time> Service::late_answers(const RequestClass& of, Interval within) const {
  std::vector<raft::Time> times;
  for (const LateAnswer& late : late_answers_) {
    if (is_of_class(late.answer, of) && within.from <= late.at && late.at <= within.to)
      times.push_back(late.at);
  }
  return times;
}

}  // namespace replay
