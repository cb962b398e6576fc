// SPDX-License-Identifier: Apache-2.0
// The outages, latencies and restarts of operations.h.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/operations.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/blame.h"
#include "orchestrator/replay/replay.h"
#include "proxy/wire/seconds.h"

namespace checks {
namespace {

std::string fault_with_targets(const replay::Incidents::Fault& fault) {
  return fault.targets.empty() ? fault.name : fault.name + " of " + fault.targets;
}

std::uint64_t whole_ms(raft::Duration time) {
  return static_cast<std::uint64_t>(time / std::chrono::milliseconds(1));
}

class OutageFigures {
 public:
  OutageFigures(const replay::Service& service, const replay::Incidents& incidents)
      : service_(service), incidents_(incidents) {}

  // Returns the longest outage of the class. Call it with the broader classes first.
  Outage add(const replay::RequestClass& of) {
    const replay::OutageBounds bounds =
        service_.bounds(of, {raft::Time::min(), raft::Time::max()}, incidents_.service_grace());
    const auto blamed = replay::blamed_faults(incidents_, bounds.seen, bounds.possible);
    Outage worst{.of = std::string(of.name), .queue = of.queue};
    if (of.at != raft::NodeId{}) worst.node = node::node_name(of.at);
    std::vector<Outage> notable;
    for (const auto& [gap, blame] : std::views::zip(bounds.seen, blamed)) {
      harms_[blame.fault] = std::max(harms_[blame.fault], gap.length());
      const double seconds = squall::in_seconds(gap.length());
      if (seconds <= worst.seconds && seconds < Outage::kResolution) continue;
      Outage one = described(gap, blame, bounds, worst);
      if (seconds > worst.seconds) worst = one;
      if (seconds >= Outage::kResolution && !joins_listed(one)) notable.push_back(std::move(one));
    }
    longest_ = std::max(longest_, worst.seconds);
    listed_.append_range(notable);
    std::ranges::stable_sort(listed_, {}, &Outage::from);
    for (const replay::Outage& gap : bounds.possible)
      worst.max_seconds = std::max(worst.max_seconds, squall::in_seconds(gap.length()));
    worst.is_unended = bounds.is_unended;
    if (worst.is_unended) worst.unended_from = since_start(bounds.seen.back().from);
    return worst;
  }

  void finish(Operations& operations) && {
    operations.all_outages = std::move(listed_);
    for (const replay::Incidents::Fault& fault : incidents_.faults())
      operations.recoveries[fault.name].push_back(whole_ms(harms_[&fault]));
  }

 private:
  double since_start(raft::Time at) const { return squall::in_seconds(at - incidents_.start()); }

  Outage described(const replay::Outage& gap, const replay::Blame& blame,
                   const replay::OutageBounds& bounds, const Outage& of_class) const {
    Outage one{.seconds = squall::in_seconds(gap.length()),
               .from = since_start(gap.from),
               .of = of_class.of,
               .queue = of_class.queue,
               .node = of_class.node,
               .is_unended = bounds.is_unended && &gap == &bounds.seen.back(),
               .more_faults = blame.others.size()};
    if (one.is_unended) one.unended_from = one.from;
    const auto around =
        std::ranges::upper_bound(bounds.possible, gap.from, {}, &replay::Outage::to);
    one.max_seconds =
        around == bounds.possible.end() ? one.seconds : squall::in_seconds(around->length());
    for (const replay::Incidents::Fault* fault : blame.others)
      one.faults.push_back({fault_with_targets(*fault), since_start(fault->from)});
    if (blame.fault == nullptr) return one;
    one.fault = fault_with_targets(*blame.fault);
    const double at = since_start(blame.fault->from);
    one.faults.insert(std::ranges::lower_bound(one.faults, at, {}, &Outage::Fault::at),
                      {one.fault, at});
    return one;
  }

  // An outage of all operations is also one of the writes, and of the clients at each node.
  bool joins_listed(const Outage& one) {
    const auto is_same = [&one](const Outage& other) {
      const double shared = std::min(one.from + one.seconds, other.from + other.seconds) -
                            std::max(one.from, other.from);
      const bool is_broader = (other.of == replay::kOperations.name ||
                               (other.of == one.of && other.queue == one.queue)) &&
                              (other.node.empty() || other.node == one.node);
      return shared > 0 && one.seconds - shared < Outage::kNotableDifference && is_broader;
    };
    const auto first = std::ranges::lower_bound(listed_, one.from - longest_, {}, &Outage::from);
    const auto end = std::ranges::lower_bound(listed_, one.from + one.seconds, {}, &Outage::from);
    const auto same = std::find_if(first, end, is_same);
    if (same == end) return false;
    if (one.seconds > same->longest_seconds())
      same->narrower = {one.class_text(), one.from, one.seconds};
    return true;
  }

  const replay::Service& service_;
  const replay::Incidents& incidents_;
  // By fault, the longest outage that it fills.
  std::map<const replay::Incidents::Fault*, raft::Duration> harms_;
  std::vector<Outage> listed_;
  double longest_ = 0;  // seconds
};

void measure_outages(const replay::Service& service, const replay::Incidents& incidents,
                     Operations& operations) {
  OutageFigures figures(service, incidents);
  for (const replay::RequestClass& of : service.classes()) {
    Outage worst = figures.add(of);
    double max_of_class = worst.max_seconds;
    for (const replay::RequestClass& at_node : service.by_node(of)) {
      Outage tied = figures.add(at_node);
      max_of_class = std::max(max_of_class, tied.max_seconds);
      if (tied.seconds > worst.seconds) worst = std::move(tied);
    }
    const bool is_bound_of_other_node =
        max_of_class - worst.max_seconds >= Outage::kNotableDifference;
    if (is_bound_of_other_node) worst.node.clear();
    worst.max_seconds = max_of_class;
    operations.outages.push_back(std::move(worst));
  }
  operations.longest_outage = std::ranges::max(operations.outages, {}, &Outage::seconds);
  std::move(figures).finish(operations);
}

Latency::Figure figure_of(const replay::Distribution& all, double percent) {
  const auto in_ms = [](raft::Duration time) { return static_cast<double>(time.count()) / 1000; };
  const replay::LatencyBounds bounds = all.percentile(percent);
  return {in_ms(bounds.lower), bounds.upper.transform(in_ms)};
}

void measure_latencies(const replay::Service& service, const replay::Incidents& incidents,
                       Operations& operations) {
  const std::optional<raft::Time> first_service = service.first_service();
  if (!first_service) return;
  operations.measured_from = squall::in_seconds(*first_service - incidents.start());
  std::vector<std::string_view> names{replay::kOperations.name};
  for (const replay::RequestClass& of : service.latencies().classes())
    if (!std::ranges::contains(names, of.name)) names.push_back(of.name);
  for (const std::string_view name : names) {
    const replay::Distribution all =
        service.latencies().of({std::string(name)}, {*first_service, raft::Time::max()});
    if (all.size() == 0) continue;
    operations.latencies.push_back({std::string(name), all.answered(), all.unanswered(),
                                    all.unsent(), all.is_paced(), figure_of(all, 50),
                                    figure_of(all, 99), figure_of(all, 100)});
  }
}

}  // namespace

std::string Latency::Figure::text() const {
  constexpr double kShownWhole = 100;
  return fmt::format("{}{:.{}f} ms", may_be_much_more() ? "≥ " : "", ms, ms < kShownWhole ? 1 : 0);
}

std::string Latency::text() const {
  return fmt::format("p50 {}, p99 {}, max {}{}", p50.text(), p99.text(), max.text(),
                     is_paced ? "" : " (closed loop)");
}

void Restarts::add(const Restarts& more) {
  longest_down_ms = std::max(longest_down_ms, more.longest_down_ms);
  longest_catch_up_ms = std::max(longest_catch_up_ms, more.longest_catch_up_ms);
  for (const auto& [means, count] : more.by_means)
    by_means[means] += count;
}

std::vector<std::string> Restarts::lines() const {
  constexpr std::pair<const char*, const char*> kPhrases[] = {{"log", "by log"},
                                                              {"snapshot", "by snapshot"},
                                                              {"nothing_missed", "missed nothing"},
                                                              {"unfinished", "unfinished"},
                                                              {"unknown", "by unknown means"}};
  if (by_means.empty()) return {};
  const auto seconds = [](std::uint64_t ms) { return static_cast<double>(ms) / 1000; };
  std::string times = fmt::format("restarts: down for up to {:.1f} s", seconds(longest_down_ms));
  if (longest_catch_up_ms > 0)
    times += fmt::format(", then up to {:.2f} s to catch up", seconds(longest_catch_up_ms));
  std::string means = "caught up";
  const char* separator = ": ";
  for (const auto& [id, phrase] : kPhrases) {
    if (!by_means.contains(id)) continue;
    means += fmt::format("{}{} {}", std::exchange(separator, ", "),
                         evidence::grouped(by_means.at(id)), phrase);
  }
  const bool shows_nothing = by_means.size() == 1 && by_means.contains("unknown");
  return {times, shows_nothing ? "the kind does not show how nodes caught up" : means};
}

void measure_service(const replay::Service& service, const replay::Incidents& incidents,
                     Operations& operations) {
  measure_outages(service, incidents, operations);
  measure_latencies(service, incidents, operations);
}

Restarts restarts_of(const replay::Replay& run) {
  Restarts restarts;
  for (const replay::CatchUp& one : run.catch_ups().all()) {
    if (!one.down_since) continue;
    restarts.add({whole_ms(one.since - *one.down_since),
                  whole_ms(one.done.value_or(one.since) - one.since),
                  {{std::string(run.catch_ups().means_of(one)), 1}}});
  }
  return restarts;
}

}  // namespace checks
