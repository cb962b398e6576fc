// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/service.h"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <set>
#include <utility>

#include "node/protocol/requests.h"
#include "raft/assert.h"

namespace replay {
namespace {

constexpr std::chrono::milliseconds kMinRest{500};  // a quarter of the shortest grace
constexpr std::chrono::milliseconds kQuick{50};

RequestClass at_node(RequestClass of, raft::NodeId node) {
  of.at = node;
  return of;
}

raft::NodeId node_of_client(const std::string& client, const std::vector<raft::NodeId>& nodes) {
  if (nodes.empty() || !is_of_workload(client)) return {};
  return nodes[(std::strtoull(client.c_str() + 1, nullptr, 10) - 1) % nodes.size()];
}

// Only a transaction's value tells its class, and a register's may be large.
node::Operation operation_to_classify(const evidence::Operation& invoked) {
  const std::string value = node::is_of_register(invoked.op) ? "" : invoked.value;
  return {.kind = invoked.op, .key = invoked.key, .value = value, .expected = {}};
}

// Its first attempt shows that the outage still went on. A quick retry is only a redirect.
bool has_failed_first(const Service::Sent& request) {
  return request.has_succeeded && request.attempts > 1 && request.to - request.from >= kQuick;
}

std::vector<Wait> waits_among(const std::vector<Service::Sent>& requests) {
  std::vector<Wait> waits;
  for (const Service::Sent& one : requests) {
    const bool has_failed = (!one.has_succeeded && !one.is_open) || has_failed_first(one);
    if (has_failed || one.to - one.from >= kQuick)
      waits.push_back({{one.from, one.to}, has_failed});
  }
  return waits;
}

using Served = evidence::AnsweredLate::Served;

bool is_of_class(const evidence::AnsweredLate& late, const RequestClass& of) {
  if (of == kOperations) return true;
  if (!of.queue.empty()) {
    if (!late.queue_class.empty()) return late.queue_class == of.text();
    if (late.client == evidence::ServiceProbed::kClient) return false;  // no probe uses a queue
  }
  return late.may_be(of.reads ? Served::read : Served::write);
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
  all.append_range(more);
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

bool is_of_workload(std::string_view client) {
  const auto is_digit = [](unsigned char letter) { return std::isdigit(letter) != 0; };
  return client.size() > 1 && client[0] == 'c' && std::ranges::all_of(client.substr(1), is_digit);
}

std::string RequestClass::text() const {
  return std::string(name) + (queue.empty() ? "" : " of " + queue) +
         (at == raft::NodeId{} ? "" : " at " + node::node_name(at));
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
  std::optional<Open>& open = open_[event.client];
  open.reset();
  if (auto of = classifier_(operation_to_classify(event))) {
    open = {.since = event.at,
            .of = *std::move(of),
            .has_clerk = event.node == raft::NodeId{},
            .tied_to = node_of_client(event.client, clients_at_),
            .due = event.due,
            .where = event.where,
            .request = event.request,
            .is_timed = (event.due || event.at < finishing_at_) &&
                        (invocations_ == 0 || is_of_workload(event.client))};
  }
}

Timed Service::Open::timed_until(raft::Time end, const std::string& client) const {
  return {.due = due.value_or(since),
          .sent = since,
          .ended = std::max(since, end),
          .is_paced = due.has_value(),
          .of = of,
          .invoked = where,
          .client = client,
          .request = request};
}

// The start-up is over by the first success, but only the whole run tells when exactly.
void Service::add_latency(const Open& open, const evidence::Operation& outcome) {
  if (!open.is_timed) return;
  Timed operation = open.timed_until(outcome.at, outcome.client);
  operation.is_answered = is_answer(outcome);
  if (is_precise_ || operation.due < first_success_.value_or(raft::Time::max())) {
    latencies_.keep(operation);
  } else {
    latencies_.count(operation);
  }
  for (const evidence::Arrivals& due : outcome.unsent)
    latencies_.add({due, outcome.at});
}

std::vector<Timed> Service::open_operations(raft::Time now) const {
  std::vector<Timed> all;
  for (const auto& [client, open] : open_)
    if (open && open->is_timed) all.push_back(open->timed_until(now, client));
  return all;
}

void Service::on_other_client(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  if (event.phase == Phase::invoke) {
    if (auto of = classifier_(operation_to_classify(event)))
      asked_by_others_[event.client] = *std::move(of);
    return;
  }
  const auto asked = asked_by_others_.extract(event.client);
  if (!asked || event.phase != Phase::ok) return;
  for (const RequestClass& of : {asked.mapped(), kOperations})
    last_served_others_[of] = last_served_others_[at_node(of, event.node)] = event.at;
}

void Service::on_operation(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  if (event.phase == Phase::ok) note_service(event.at);
  if (!is_precise_ && !is_of_workload(event.client)) return on_other_client(event);
  // A limit is not about the requests of the finish, which wait for nodes that have just started.
  if (is_precise_ && event.at >= finishing_at_) {
    const auto earlier = open_.find(event.client);
    if (event.phase == Phase::invoke || earlier == open_.end() || !earlier->second)
      return on_other_client(event);
  }
  if (event.phase == Phase::invoke) return on_invoke(event);
  if (waiting_ == 1) idle_since_ = event.at;
  if (waiting_ > 0) --waiting_;
  const std::optional<Open> open = std::exchange(open_[event.client], std::nullopt);
  if (!open || event.error == node::ClientError::malformed) return;
  add_latency(*open, event);

  Sent request;
  request.from = std::min(open->since, event.at);
  request.to = event.at;
  request.has_succeeded = event.phase == Phase::ok;
  request.where = event.where;
  request.attempts = open->has_clerk ? 0 : event.attempts;
  request.node = is_mismatch(event) ? raft::NodeId{} : event.node;
  request.stuck_until = event.stuck_until.value_or(raft::Time{});
  request.is_of_queue = !open->of.queue.empty();
  const bool has_waited = !request.has_succeeded || request.to - request.from >= kQuick;
  if (has_waited && !is_refusal(event)) last_wait_ended_ = event.at;
  const auto add_to = [&](const RequestClass& of) {
    if (is_refusal(event)) {
      series_[of].was_refused = true;
    } else {
      add(series_[of], request);
    }
  };
  for (const RequestClass* of : {&open->of, &kOperations}) {
    add_to(*of);
    if (open->tied_to != raft::NodeId{}) add_to(at_node(*of, open->tied_to));
  }
}

// Whether a request of any class has ended badly since `time.from`, or is open since `time.to`.
bool Service::has_wait_in(Interval time) const {
  return last_wait_ended_ > time.from || std::ranges::any_of(open_, [time](const auto& client) {
           return client.second && client.second->since <= time.to;
         });
}

// Merging the quick successes keeps the memory proportional to the faults. A long run is coarser.
void Service::add(Series& series, const Sent& request) const {
  RAFT_ASSERT(request.from <= request.to);
  constexpr std::size_t kMany = 10'000;
  const bool follows_refusal = std::exchange(series.was_refused, false);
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
  // Another request may have waited throughout the silence of these.
  const raft::Duration silence = request.to - last.served_until();
  const bool is_close =
      silence < quick || (silence < std::chrono::seconds(1) &&
                          !has_wait_in({last.served_until(), request.to - quick}));
  if (!is_precise_ && last.has_succeeded && request.has_succeeded && is_quick && is_close) {
    last.served_for = std::max(last.served_for, request.to - last.to);
  } else {
    series.requests.push_back(request);
  }
}

void Service::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
    clients_at_ = started->clients_at;
  if (std::holds_alternative<evidence::Finishing>(event.detail)) finishing_at_ = event.at;
  const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
  if (expectation != nullptr && expectation->ends_forming()) note_service(event.at);
  const bool is_early = event.at < first_success_.value_or(raft::Time::max());
  if (is_early && std::holds_alternative<evidence::FaultStarted>(event.detail))
    early_faults_.push_back(event.at);
  if (const auto* late = std::get_if<evidence::AnsweredLate>(&event.detail)) {
    late_answers_.push_back({event.at, *late});
    if (late->client == evidence::ServiceProbed::kClient)
      served_probes_[late->served == Served::read ? kReads : kWrites].push_back(event.at);
  }
  const auto* probe = std::get_if<evidence::ServiceProbed>(&event.detail);
  if (probe == nullptr) return;
  has_probes_ = has_probes_ || probe->node == raft::NodeId{};
  const RequestClass of = at_node(probe->reads ? kReads : kWrites, probe->node);
  if (probe->served) return served_probes_[of].push_back(event.at);
  failed_probes_[of].push_back(
      failed_request({.from = std::min(probe->asked_at, event.at), .to = event.at}, event.where));
}

std::optional<raft::Time> Service::first_service() const {
  const auto fault = std::ranges::lower_bound(early_faults_, first_leader_);
  if (fault == early_faults_.end()) return first_success_;
  return std::min(*fault, first_success_.value_or(*fault));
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
    if (!of.queue.empty() && of.at == raft::NodeId{}) all.push_back(of);
  return all;
}

std::vector<RequestClass> Service::by_node(const RequestClass& of) const {
  std::vector<RequestClass> all;
  for (const raft::NodeId node : std::set(clients_at_.begin(), clients_at_.end()))
    all.push_back(at_node(of, node));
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
    if (!is_precise_ || !open || open->since > within.to) continue;
    const raft::NodeId at = of.at == raft::NodeId{} ? of.at : open->tied_to;
    if (of != at_node(kOperations, at) && of != at_node(open->of, at)) continue;
    found.push_back(Sent{failed_request({.from = open->since, .to = within.to}, open->where)});
    found.back().is_open = true;
    if (stuck_until_)
      found.back().stuck_until = stuck_until_(client, within.to).value_or(raft::Time{});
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
  for (Sent& one : requests(of, within)) {
    // A client that is tied to a node has no other service than that node's.
    if (one.stuck_until > one.from && of.at == raft::NodeId{}) {
      if (!one.has_succeeded && one.to - one.stuck_until < kQuick) continue;
      one.from = one.stuck_until;
    }
    if (has_failed_first(one))
      timed.push_back(failed_request({.from = one.from, .to = one.from}, one.where));
    timed.push_back(one);
  }
  std::vector<Outage> seen = united(clipped(outages_of(std::move(timed), rests(of, grace)), within),
                                    outages_by_probes(at_node(of, {}), within));
  return of.at == raft::NodeId{} ? seen : united(seen, outages_by_probes(of, within));
}

std::vector<Interval> Service::clear_times(const RequestClass& of, Interval within,
                                           raft::Duration grace) const {
  std::vector<Interval> clear = rests(of, grace);
  for (const Sent& one : requests(of, within))
    if (one.has_succeeded) clear.push_back({one.to, one.served_until()});
  for (const auto& [probed, times] : served_probes_) {
    if (of != probed && of != at_node(kOperations, probed.at)) continue;
    for (const raft::Time at : times)
      clear.push_back({at, at});
  }
  return clear;
}

// Some request is nearly always in flight. So the last outage counts only if it is far longer than
// the latest requests took.
bool Service::is_unended(const RequestClass& of, const std::vector<Outage>& outages,
                         Interval within) const {
  constexpr std::size_t kLatest = 9;
  constexpr int kTimesUsual = 4;
  if (outages.empty()) return false;
  const Outage& last = outages.back();
  const auto others = last_served_others_.find(of);
  if (others != last_served_others_.end() && others->second >= last.to) return false;
  std::vector<raft::Duration> latencies;
  const std::vector<Sent> all = requests(of, {raft::Time::min(), within.to});
  for (auto one = all.rbegin(); one != all.rend() && latencies.size() < kLatest; ++one) {
    if (!one->has_succeeded) continue;
    if (one->served_until() >= last.to) return false;
    latencies.push_back(one->to - one->from);
  }
  std::ranges::sort(latencies);
  const raft::Duration usual = latencies.empty() ? kQuick : latencies[(latencies.size() - 1) / 2];
  return last.length() > std::max<raft::Duration>(2 * kQuick, kTimesUsual * usual);
}

OutageBounds Service::bounds(const RequestClass& of, Interval within, raft::Duration grace) const {
  within.from = std::max(within.from, first_service().value_or(within.from));
  OutageBounds bounds{.seen = outages(of, within, grace)};
  const RequestClass of_all = at_node(kOperations, of.at);
  const std::vector<Sent> all = requests(of_all, within);
  // Before the first request and after the last one, no client would have asked.
  Interval asking{.from = within.to, .to = within.from};
  for (const Sent& one : all) {
    asking.from = std::min(asking.from, std::max(one.from, within.from));
    asking.to = std::max(asking.to, std::min(one.served_until(), within.to));
  }
  bounds.possible = united(
      bounds.seen, unobserved_outages(clear_times(of, within, grace), waits_among(all), asking));
  bounds.is_unended = is_unended(of, bounds.seen, within);
  const bool has_served_in_steps = first_service() && *first_service() <= finishing_at_;
  bounds.is_unbounded = bounds.is_unended || !has_served_in_steps ||
                        is_unended(of_all, outages(of_all, within, grace), within);
  return bounds;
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
