// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/service.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "node/protocol/requests.h"

namespace replay {
namespace {

// Joins the times of unserved requests, and cuts them at each success. Both lists are sorted.
std::vector<Service::Outage> without_service(const std::vector<Service::Outage>& asked,
                                             const std::vector<Interval>& served,
                                             const Service::Question& question) {
  std::vector<Service::Outage> outages;
  auto next = served.begin();  // the success that ends the last outage
  bool is_open = false;
  raft::Time covered = raft::Time::min();
  for (Service::Outage one : asked) {
    one.from = std::max(one.from, covered);
    while (one.from <= one.to) {
      if (next != served.end() && next->from <= one.from) {
        one.from = covered = std::max(one.from, (next++)->to);
        is_open = false;
        continue;
      }
      if (!std::exchange(is_open, true) || one.from - outages.back().to > question.max_pause)
        outages.push_back(one);
      one.from = covered = next == served.end() ? one.to : std::min(one.to, next->from);
      outages.back().to = covered;
      outages.back().where = one.where;
      if (covered == one.to) break;
    }
  }
  return outages;
}

}  // namespace

// Only the clients of the workload, c1 and so on, try every node.
Service::Open* Service::open_of(const std::string& client) {
  const char* const end = client.data() + client.size();
  std::uint16_t number = 0;
  if (!is_precise_ &&
      (!client.starts_with('c') || std::from_chars(client.data() + 1, end, number).ptr != end))
    return nullptr;
  const std::size_t place =
      is_precise_ ? places_.try_emplace(client, places_.size()).first->second : number;
  if (place >= open_.size()) open_.resize(place + 1);
  return &open_[place];
}

void Service::on_administration(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  Queue& queue = queues_[event.key];
  if (event.phase == Phase::invoke) {
    const auto asked = node::request_fields(event.op, event.value);
    queue.is_being_resized = asked && node::resizes(asked->change);
    queue.is_being_deleted = asked && asked->change == node::QueueChange::remove;
    return;
  }
  const bool is_confirmed = event.phase == Phase::ok;
  if (std::exchange(queue.is_being_deleted, false) && is_confirmed) queue.was_resized = false;
  if (!std::exchange(queue.is_being_resized, false) || event.phase == Phase::fail) return;
  queue.was_resized = true;
  if (!is_confirmed) queue.may_resize_later = true;
}

// A majority of the nodes need not have a quorum of such a queue. That holds even if it has all its
// replicas again, since a new replica may get its vote only after it has caught up.
bool Service::may_be_resized(const std::string& queue) const {
  const auto found = queues_.find(queue);
  if (found == queues_.end()) return false;
  const Queue& known = found->second;
  return known.is_being_resized || known.was_resized || known.may_resize_later;
}

void Service::on_operation(const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  constexpr std::chrono::milliseconds kConflictWindow{250};
  if (event.op == node::OpKind::administer) on_administration(event);
  if (!node::shows_service(event.op)) return;
  Open* const open = open_of(event.client);
  if (open == nullptr) return;
  if (event.phase == Phase::invoke) {
    const bool reads = node::is_of_register(event.op)
                           ? event.op == node::OpKind::get
                           : node::only_reads({event.op, {}, event.value, {}});
    *open = {event.at, reads ? kReads : kWrites, event.node == raft::NodeId{}};
    return;
  }
  const std::optional<raft::Time> since = std::exchange(open->since, std::nullopt);
  if (!since) return;
  Series& series = series_.at(open->requests);
  Request request{
      {*since, event.at}, {}, open->has_clerk ? 0 : event.attempts, event.node, event.where};
  request.may_need_any_node = node::is_of_queue(event.op) && may_be_resized(event.key);
  if (event.phase == Phase::ok) {
    request.served_until = series.served_at = event.at;
  } else if (event.error == node::ClientError::malformed) {
    return;
  } else if (event.error == node::ClientError::mismatch) {
    // A transaction may lose a conflict, but then another one has won it.
    if (event.op != node::OpKind::txn || *since - kConflictWindow < series_[kWrites].served_at)
      return;
    request.node = {};
  }
  add(series.of_clients, request);
  add(series_[kAny].of_clients, request);
}

void Service::on_fault(const evidence::FaultEvent& event) {
  const Request success{{event.at, event.at}, event.at, 1, {}, event.where};
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail)) {
    nodes_ = started->nodes;
  } else if (const auto* probe = std::get_if<evidence::ServiceProbed>(&event.detail)) {
    has_probes_ = true;
    const Request failure{{probe->asked_at, event.at}, {}, 1, {}, event.where};
    for (const Requests requests : {probe->reads ? kReads : kWrites, kAny})
      series_.at(requests).of_probes.push_back(probe->served ? success : failure);
  } else if (const auto* late = std::get_if<evidence::AnsweredLate>(&event.detail)) {
    for (const Requests requests : {kWrites, kReads, kAny}) {
      if (requests != kAny && late->reads == (requests == kWrites)) continue;
      series_.at(requests).of_probes.push_back(success);
      series_.at(requests).late_answers.push_back(event.at);
    }
  }
}

// Merging the quick successes keeps the memory proportional to the faults. A long run is coarser.
void Service::add(std::vector<Request>& all, const Request& request) const {
  constexpr std::size_t kMany = 10'000;
  const std::chrono::milliseconds quick(all.size() < kMany ? 50 : 1000);
  // Probes may have failed during a long silence of the clients.
  constexpr std::chrono::seconds kMaxSilence{1};
  const auto before = all.empty() ? std::nullopt : all.back().served_until;
  if (is_precise_ || !request.served_until || !before || request.to - *before >= kMaxSilence ||
      request.to - std::max(request.from, *before) >= quick)
    return all.push_back(request);
  all.back().served_until = request.to;
}

std::optional<Interval> Service::time_in_vain(const Request& request,
                                              const Question& question) const {
  const Interval waited{request.from, request.to};
  if (!question.blamed) return waited;
  const bool blames_all = question.blamed->size() >= nodes_;
  if (request.may_need_any_node && !blames_all) return std::nullopt;
  const raft::Duration length = request.to - request.from;
  // A few attempts are the normal way to the leader.
  if (request.served_until && request.attempts <= 2 * nodes_ && length <= question.max_pause)
    return std::nullopt;
  if (request.attempts == 0) return blames_all ? std::optional(waited) : std::nullopt;
  const bool has_met_them =
      blames_all || request.node == raft::NodeId{} || request.attempts > nodes_ ||
      (request.attempts == 1 && std::ranges::count(*question.blamed, request.node) > 0);
  if (!has_met_them) return std::nullopt;
  const raft::Duration attempt = length / static_cast<std::int64_t>(request.attempts);
  const raft::Time last_sent = request.to - attempt;
  // In a run without probes, the wait for a request that was sent in time is the only evidence.
  if (!has_probes_ && blames_all && last_sent >= question.within.from &&
      attempt > question.max_pause / 2)
    return waited;
  return Interval{attempt > question.max_pause ? last_sent : request.from, last_sent};
}

std::vector<Service::Outage> Service::outages(Requests requests, const Question& question) const {
  const Series& series = series_.at(requests);
  const Interval& within = question.within;
  std::vector<Outage> asked;
  std::vector<Interval> served;
  const auto note = [&](const Request& request) {
    if (request.from > within.to) return;
    if (request.served_until) served.push_back({request.to, *request.served_until});
    if (const auto time = time_in_vain(request, question))
      asked.push_back(
          {{std::max(time->from, within.from), std::min(time->to, within.to)}, request.where});
  };
  const auto end_of = [](const Request& one) { return one.served_until.value_or(one.to); };
  for (const std::vector<Request>* all : {&series.of_clients, &series.of_probes})
    std::for_each(std::ranges::lower_bound(*all, within.from, {}, end_of), all->end(), note);
  for (const Open& open : open_) {
    if (is_precise_ && open.since && (requests == kAny || open.requests == requests))
      note({{*open.since, within.to}});
  }
  std::ranges::stable_sort(asked, {}, &Outage::from);
  std::ranges::sort(served, {}, &Interval::from);
  // One request that is stuck while others succeed is no outage of the cluster.
  for (Outage& one : asked) {
    const auto next = std::ranges::upper_bound(served, one.from, {}, &Interval::from);
    if (question.blamed && next != served.end()) one.to = std::min(one.to, next->from);
  }
  return without_service(asked, served, question);
}

std::optional<raft::Time> Service::last_success(Requests requests, raft::Time by) const {
  const Series& series = series_.at(requests);
  std::optional<raft::Time> last;
  for (const std::vector<Request>* all : {&series.of_clients, &series.of_probes}) {
    for (const Request& request : *all)
      if (request.to <= by) last = std::max(last, request.served_until);
  }
  return last;
}

std::size_t Service::failures_of_resized_queues(Interval within) const {
  const std::vector<Request>& writes = series_[kWrites].of_clients;
  return static_cast<std::size_t>(
      std::count_if(std::ranges::lower_bound(writes, within.from, {}, &Request::to),
                    std::ranges::upper_bound(writes, within.to, {}, &Request::to),
                    [](const Request& one) { return one.may_need_any_node && !one.served_until; }));
}

bool Service::was_overloaded(Requests requests, Interval within) const {
  const std::vector<raft::Time>& late = series_.at(requests).late_answers;
  // A server that stalls gives its late answers in bursts, and each burst has one line.
  constexpr std::chrono::seconds kMaxMeanGap{2};
  const auto lines =
      std::ranges::upper_bound(late, within.to) - std::ranges::lower_bound(late, within.from);
  return lines * kMaxMeanGap >= within.to - within.from;
}

}  // namespace replay
