// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/operations.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/replay.h"

namespace checks {
namespace {

void count_actions(const replay::Incidents& incidents, Operations& operations) {
  for (const replay::Incidents::Fault& action : incidents.faults()) {
    if (!action.is_maintenance || action.to == raft::Time::max()) continue;
    ActionCount& count = operations.actions[action.name];
    ++count.tried;
    count.worked += action.error.empty() ? 1U : 0U;
    if (action.error.empty()) continue;
    count.error = action.error;
    count.misaimed += action.is_misaimed ? 1U : 0U;
    if (action.is_misaimed) continue;
    const auto hinders = [&](const replay::Interval& other) {
      return &other != &action && other.from <= action.to &&
             other.to >= action.from - incidents.grace();
    };
    if (std::ranges::none_of(incidents.faults(), hinders) &&
        std::ranges::none_of(incidents.outages(), hinders))
      ++count.failed_unhindered;
  }
}

std::string advice_on(const node::UnclearReply& reply, replay::UnclearReplies::Fates fates) {
  if (fates.appended > 0)
    return fmt::format("{} is not a rejection: the entry of such a write was replicated. {}",
                       reply.condition,
                       reply.doubt == node::UnclearReply::Doubt::none
                           ? "A timeout or a loss of leadership is normal, and needs no change."
                           : "If it says that the write is done, list it under `ok`, beside the "
                             "usual reply.");
  if (fates.unseen == 0) return reply.advice;
  return fmt::format("{} squall followed {} with this reply, and the wire shows no entry of one.",
                     reply.advice, evidence::count(fates.unseen, "write"));
}

void list_indeterminate(const replay::UnclearReplies& replies, Operations& operations) {
  std::vector<Indeterminate>& all = operations.indeterminate;
  for (const replay::UnclearReplies::Shape& shape : replies.to_clients())
    all.push_back({shape.reply.request, shape.reply.condition, shape.count,
                   advice_on(shape.reply, replies.fates_of(shape))});
  if (replies.between_peers() > 0)
    all.push_back({{}, {}, replies.between_peers(), replies.first_question()});
  std::ranges::stable_sort(all, std::greater(), &Indeterminate::count);
}

// Empty if the longest outage has said it all.
std::string outages_by_class(std::vector<Outage> outages) {
  constexpr std::size_t kMaxClasses = 6;
  std::erase_if(outages, [](const Outage& one) { return one.of == replay::kOperations.name; });
  std::ranges::stable_sort(outages, std::greater(), &Outage::seconds);
  const auto is_like_first = [&outages](const Outage& one) {
    return outages.front().seconds - one.seconds < Outage::kNotableDifference &&
           one.is_unended == outages.front().is_unended;
  };
  if (std::ranges::all_of(outages, is_like_first)) return {};
  std::string text;
  for (const Outage& one : std::span(outages).first(std::min(outages.size(), kMaxClasses)))
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", one.class_text(), one.length_text());
  if (outages.size() > kMaxClasses)
    text += fmt::format(", and {} shorter", outages.size() - kMaxClasses);
  return text;
}

}  // namespace

std::string Outage::class_text() const {
  return of + (queue.empty() ? "" : " of " + queue) + (node.empty() ? "" : " at " + node);
}

std::string Outage::length_text() const {
  if (is_unended) return fmt::format("at least {:.1f} s", seconds);
  if (max_seconds - seconds < kNotableDifference) return fmt::format("{:.1f} s", seconds);
  return fmt::format("{:.1f} to {:.1f} s", seconds, max_seconds);
}

std::string Outage::text() const {
  if (seconds < kResolution && max_seconds < kNotableDifference) return "under 0.1 s";
  const bool is_of_all = node.empty() && (of.empty() || of == replay::kOperations.name);
  std::string cause = fault.empty() ? "with no fault in force" : "after " + fault;
  if (more_faults > 0) {
    cause = fault.empty() ? "with " + evidence::count(more_faults, "fault") + " during it"
                          : cause + ", with " + evidence::count(more_faults, "more fault");
  }
  std::string text = fmt::format("{} from {:.1f} s, {}{}", length_text(), from, cause,
                                 is_of_all ? "" : " (" + class_text() + ")");
  if (is_unended && unended_from == from) text += "; it never ended";
  if (is_unended && unended_from != from)
    text += fmt::format("; the one from {:.1f} s never ended", unended_from);
  return text;
}

std::string ActionCount::text(const std::string& name) const {
  return fmt::format("the action {} worked {} of {} times; its last error: {}", name, worked, tried,
                     error);
}

void WireCoverage::add(const WireCoverage& more) {
  // A run may end before its first message. That says nothing about the port if others had traffic.
  const auto has_traffic = [](const WireCoverage& one) { return one.messages + one.undecoded > 0; };
  std::string worst = std::max(problem, more.problem);
  if (has_traffic(*this) != has_traffic(more)) worst = has_traffic(more) ? more.problem : problem;
  *this = {messages + more.messages, decoded + more.decoded, undecoded + more.undecoded, worst};
}

std::string WireCoverage::text() const {
  if (messages == 0) return "Raft's rules were not checked on the wire: " + problem;
  const std::uint64_t permille = undecoded == 0 ? 1000 : 1000 * decoded / (decoded + undecoded);
  return fmt::format("on the wire: {}, {:g}% of the bytes decoded{}",
                     evidence::count(messages, "Raft message"), static_cast<double>(permille) / 10,
                     problem.empty() ? "" : "; " + problem);
}

std::string Indeterminate::text() const {
  return fmt::format("{} {}. {}",
                     evidence::count(count, "indeterminate reply", "indeterminate replies"),
                     request.empty() ? "between the peers" : "to `" + request + '`', advice);
}

std::vector<std::string> Operations::notes() const {
  std::vector<std::string> all;
  if (longest_outage) {
    all.push_back("longest outage: " + longest_outage->text());
    if (all_outages.size() > 1) all.back() += fmt::format("; {} in all", all_outages.size());
  }
  if (const std::string text = outages_by_class(outages); !text.empty())
    all.push_back("by class: " + text);
  if (!latencies.empty()) all.push_back("latency: " + latencies.front().text());
  for (const auto& [name, count] : actions)
    if (count.worked < count.tried) all.push_back(count.text(name));
  if (lacks_peer_traffic)
    all.emplace_back("the nodes never exchanged a packet, so no replication was tested");
  if (lacks_writes)
    all.emplace_back("no client wrote during the steps, so no write met a fault: see `workload`");
  if (!wire.is_absent()) all.push_back(wire.text());
  constexpr std::size_t kMaxShapes = 3;
  for (std::size_t i = 0; i < std::min(indeterminate.size(), kMaxShapes); ++i)
    all.push_back(indeterminate[i].text());
  if (lacks_assertions) all.emplace_back("no server wrote an assertion, so none was checked");
  if (!why_not_deterministic.empty()) all.push_back("not deterministic: " + why_not_deterministic);
  return all;
}

Operations operations_of(const replay::Replay& run) {
  Operations operations;
  if (run.service().has_clients()) measure_service(run.service(), run.incidents(), operations);
  operations.restarts = restarts_of(run);
  count_actions(run.incidents(), operations);
  list_indeterminate(run.unclear_replies(), operations);
  const auto has = [&run](node::Notice what) {
    return std::ranges::any_of(run.incidents().notices(),
                               [what](const auto& one) { return one.detail == what; });
  };
  operations.lacks_assertions =
      has(node::Notice::awaits_assertions) && !has(node::Notice::first_assertion);
  // Nodes that report their entries show what they have replicated.
  operations.lacks_peer_traffic =
      run.lacks_peer_traffic() && !run.offers(evidence::offer::kApplied);
  operations.lacks_writes = run.lacks_writes();
  operations.why_not_deterministic = run.disks().why_not_deterministic();
  const replay::wire::Totals& wire = run.wire().totals();
  operations.wire = {wire.messages, wire.decoded, wire.undecoded, wire.problem};
  if (run.offers(evidence::offer::kWire) && operations.wire.is_absent() &&
      run.incidents().nodes() > 1)
    operations.wire.problem = wire.decoded > 0
                                  ? "bytes passed the port, but the decoder reported no message"
                                  : "no Raft message passed the port that the kind names";
  return operations;
}

}  // namespace checks
