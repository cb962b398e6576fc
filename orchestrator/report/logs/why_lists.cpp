// SPDX-License-Identifier: Apache-2.0
// The lists of an incident review: the outages, the leaders, and the catch-ups of a node.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/operations.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/replay/catch_ups.h"
#include "orchestrator/replay/service.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/logs/tenures.h"
#include "orchestrator/report/logs/why_parts.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "orchestrator/workloads/workload.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

// What one pass over the logs gives.
struct Review {
  Review(const std::filesystem::path& run, bool needs_history) {
    Merge merge(run, {.nodes = evidence::RunFolder{run}.logged_nodes(),
                      .history = needs_history,
                      .network = false});
    while (const auto event = merge.next()) {
      std::visit([this](const auto* one) { add(*one); }, *event);
      tenures.on_event(*event, since_start(time_of(*event)));
    }
    for (const std::string& damage : merge.damage())
      warnings += hanging("This list may be incomplete: " + printable(damage), 0) + "\n\n";
  }

  raft::Duration since_start(raft::Time at) const { return at - incidents.start(); }

  void add(const evidence::FaultEvent& event) {
    incidents.on_fault(event);
    service.on_fault(event);
    catch_ups.on_fault(event);
  }
  void add(const evidence::NodeEvent& event) {
    incidents.on_node(event);
    if (event.role == raft::Role::leader) service.on_leader(event.at);
    catch_ups.on_node(event);
  }
  void add(const evidence::Operation& event) { service.on_operation(event); }
  void add(const evidence::NetworkEvent& /*event*/) {}

  replay::Incidents incidents;
  replay::Service service{workloads::class_of};
  replay::CatchUps catch_ups;
  Tenures tenures;
  std::string warnings;
};

raft::Duration duration_of(double seconds) {
  return std::chrono::round<raft::Duration>(std::chrono::duration<double>(seconds));
}

bool overlaps(replay::Interval one, replay::Interval other) {
  return one.from <= other.to && other.from <= one.to;
}

std::string within_text(replay::Interval within) {
  return within.from == raft::Duration{} && within.to == raft::Duration::max() ? ""
                                                                               : " in that time";
}

// The requests of the outage's class that were open in it. A single one may only have been stuck at
// a faulty node.
std::uint64_t waiting_requests(const checks::Outage& outage, const replay::Service& service,
                               raft::Time start) {
  const replay::Interval time{start + duration_of(outage.from),
                              start + duration_of(outage.from + outage.seconds)};
  for (const replay::RequestClass& whole : service.classes()) {
    if (whole.name != outage.of || whole.queue != outage.queue) continue;
    replay::RequestClass of = whole;
    for (const replay::RequestClass& tied : service.by_node(whole))
      if (node::node_name(tied.at) == outage.node) of = tied;
    return static_cast<std::uint64_t>(std::ranges::count_if(
        service.requests(of, time),
        [time](const auto& one) { return one.from < time.to && one.to > time.from; }));
  }
  return 0;
}

std::string outage_item(const checks::Outage& outage, const Review& review) {
  const std::vector<Tenure>& tenures = review.tenures.all();
  const replay::Interval time{duration_of(outage.from), duration_of(outage.from + outage.seconds)};
  const bool is_of_all = outage.of == replay::kOperations.name && outage.node.empty();
  std::string text = fmt::format(
      "{} for {}{:.3f} s, {} {}",
      is_of_all ? "no operation succeeded" : "none of the " + outage.class_text() + " succeeded",
      outage.is_unended ? "at least " : "", outage.seconds,
      outage.is_unended ? "and service had not returned by" : "until", clock_text(time.to));
  if (outage.max_seconds - outage.seconds >= checks::Outage::kNotableDifference)
    text +=
        fmt::format(" (up to {:.1f} s, with the time in which nobody asked)", outage.max_seconds);
  if (const auto waiting = waiting_requests(outage, review.service, review.incidents.start()))
    text += ", while " + evidence::count(waiting, "request") + " waited";
  if (outage.narrower) {
    text += fmt::format(". For the {} it lasted {:.3f} s, from {:.3f}", outage.narrower->of,
                        outage.narrower->seconds, outage.narrower->from);
  }
  text += outage.faults.empty() ? ". No fault was in force" : ". Faults:";
  for (const checks::Outage::Fault& fault : outage.faults) {
    text += fmt::format("{} {} at {:.3f}", &fault == &outage.faults.front() ? "" : ",", fault.text,
                        fault.at);
  }
  text += '.';
  for (auto next = std::ranges::lower_bound(tenures, time.from, {}, &Tenure::from);
       next != tenures.end() && next->from <= time.to; ++next) {
    text += fmt::format(" {} {} at {}.", node::node_name(next->node),
                        next->source == "poll" ? "was polled as the leader" : "became leader",
                        clock_text(next->from));
  }
  return text;
}

std::string catch_up_item(const replay::CatchUp& one, std::string_view means,
                          const Review& review) {
  std::string start = one.down_since ? fmt::format("started again, after {:.3f} s down since {}.",
                                                   squall::in_seconds(one.since - *one.down_since),
                                                   clock_text(review.since_start(*one.down_since)))
                                     : fmt::format("fell behind, at entry {}.", one.position);
  if (!review.catch_ups.has_positions()) return start;
  if (one.has_missed_nothing()) return start + " It had missed no committed entry.";
  const std::string goal = fmt::format("entry {}, the latest in the cluster when it {}", one.goal,
                                       one.down_since ? "started" : "moved on");
  if (!one.done)
    return fmt::format("{} It was not seen to reach {}, before its process or the run ended.",
                       start, goal);
  return fmt::format("{} At {} it had caught up{}: it had {}.", start,
                     clock_text(review.since_start(*one.done)),
                     means == "snapshot" ? " with a snapshot"
                     : means == "log"    ? " from the log"
                                         : "",
                     goal);
}

void add_catch_up(proxy::JsonLine& json, const replay::CatchUp& one, std::string_view means,
                  raft::Time start) {
  json.begin_object().field("cause", one.down_since ? "restart" : "fell_behind");
  if (one.down_since) json.field("down_since", squall::in_seconds(*one.down_since - start));
  json.field("from", squall::in_seconds(one.since - start)).field("means", means);
  json.field("position", one.position).field("goal", one.goal);
  if (one.done) {
    json.field("caught_up_at", squall::in_seconds(*one.done - start));
    json.field("file", evidence::file_name(one.where.file)).field("line", one.where.line);
  }
  json.end_object();
}

}  // namespace

Answers outages_in(const std::filesystem::path& run, replay::Interval within) {
  const Review review(run, /*needs_history=*/true);
  if (!review.service.has_clients())
    return squall::Error{"no client of a workload has sent a request, so no outage was measured"};
  checks::Operations operations;
  checks::measure_service(review.service, review.incidents, operations);
  std::vector<checks::Outage> outages = std::move(operations.all_outages);
  std::erase_if(outages, [within](const checks::Outage& one) {
    return !overlaps({duration_of(one.from), duration_of(one.from + one.seconds)}, within);
  });
  Answer answer{fmt::format("{} of {} s or more{}.", evidence::count(outages.size(), "outage"),
                            checks::Outage::kResolution, within_text(within)),
                facts_of([&](proxy::JsonLine& json) {
                  json.begin_array("outages");
                  for (const checks::Outage& outage : outages) {
                    add_outage(json.begin_object(), outage);
                    json.field("requests",
                               waiting_requests(outage, review.service, review.incidents.start()));
                    json.end_object();
                  }
                  json.end_array();
                })};
  if (outages.size() > 1) {
    const checks::Outage& longest =
        *std::ranges::max_element(outages, {}, &checks::Outage::longest_seconds);
    answer.summary += fmt::format(" The longest lasted {:.3f} s.", longest.longest_seconds());
  }
  answer.summary +=
      review.service.first_service()
          ? fmt::format(" The start-up, until {:.3f}, is none.", operations.measured_from)
          : " No request ever succeeded.";
  for (const checks::Outage& outage : outages)
    answer.items.push_back({duration_of(outage.from), outage_item(outage, review)});
  answer.preface = review.warnings;
  return std::vector{answer};
}

Answers leaders_of(const std::filesystem::path& run, replay::Interval within) {
  const Review review(run, /*needs_history=*/false);
  std::vector<Tenure> tenures = review.tenures.all();
  if (tenures.empty() && !run_offers(run, evidence::offer::kRoles) &&
      !review.incidents.reports_leader() && !run_offers(run, evidence::offer::kWire))
    return squall::Error{"the kind reports no leader, and has no `wire`"};
  std::erase_if(tenures, [within](const Tenure& one) {
    return !overlaps({one.from, one.to.value_or(raft::Duration::max())}, within);
  });
  Answer answer{
      fmt::format("{}{}.",
                  evidence::count(tenures.size(), "term with a leader", "terms with a leader"),
                  within_text(within)),
      facts_of([&](proxy::JsonLine& json) {
        json.begin_array("leaders");
        for (const Tenure& tenure : tenures) {
          tenure.add_fields(json.begin_object());
          json.end_object();
        }
        json.end_array();
      })};
  if (std::ranges::contains(tenures, "wire", &Tenure::source))
    answer.summary += " A leader begins with its first message as one.";
  if (std::ranges::contains(tenures, "poll", &Tenure::source))
    answer.summary += " A poll comes after the change that it shows, and may miss a leader.";
  for (const Tenure& tenure : tenures)
    answer.items.push_back({tenure.from, tenure.text()});
  answer.preface = review.warnings;
  return std::vector{answer};
}

Answers catch_ups_of(const std::filesystem::path& run, raft::NodeId node, replay::Interval within) {
  const std::string name = node::node_name(node);
  const std::vector<raft::NodeId> nodes = evidence::RunFolder{run}.logged_nodes();
  if (!std::ranges::contains(nodes, node)) {
    return squall::Error{fmt::format("the run has no node '{}'; its nodes are {}", name,
                                     evidence::names_of_nodes(nodes))};
  }
  const Review review(run, /*needs_history=*/false);
  const replay::CatchUps& all = review.catch_ups;
  Answer answer;
  std::vector<std::pair<replay::CatchUp, std::string_view>> own;
  for (const replay::CatchUp& one : all.all()) {
    const replay::Interval time{review.since_start(one.down_since.value_or(one.since)),
                                review.since_start(one.done.value_or(one.since))};
    if (one.node != node || !overlaps(time, within)) continue;
    own.emplace_back(one, all.means_of(one));
    answer.items.push_back({review.since_start(one.since),
                            name + ' ' + catch_up_item(one, all.means_of(one), review)});
  }
  const auto restarts =
      std::ranges::count_if(own, [](const auto& one) { return one.first.down_since.has_value(); });
  answer.summary = fmt::format("{} had {}{}.", name,
                               evidence::count(static_cast<std::uint64_t>(restarts), "restart"),
                               within_text(within));
  const replay::CatchUps::Node last = all.node(node);
  answer.summary +=
      all.has_positions()
          ? fmt::format(" The last entry that it ever {} is {}, and the last one committed is {}.",
                        run_offers(run, evidence::offer::kApplied) ? "applied" : "acknowledged",
                        last.position, all.commit_index())
          : " The run shows no committed entries, so it does not tell when a node has caught up.";
  answer.facts = facts_of([&](proxy::JsonLine& json) {
    json.field("node", name).begin_array("catch_ups");
    for (const auto& [one, means] : own)
      add_catch_up(json, one, means, review.incidents.start());
    json.end_array();
  });
  answer.preface = review.warnings;
  return std::vector{answer};
}

}  // namespace report
