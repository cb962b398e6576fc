// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/queue/ending.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/workloads/queue/drain.h"
#include "raft/assert.h"

namespace workloads::queue {
namespace {

const Rule kQueueStuck{"queue.unavailable", Rule::timing, "Queues",
                       "after the faults, each queue serves again."};
const Rule kQueueCopiesDiffer{"queue.replicas_differ", Rule::timing, "Queues",
                              "at rest, the replicas of a queue have the same content."};
const Rule kQueueMembersDiffer{
    "queue.members_differ", Rule::timing, "Queues",
    "at rest, the nodes agree on which of them have a replica, as the last change has left it.",
    by::kLossEverywhere};
constexpr Metric kStuck{&kQueueStuck, "Unavailable queue", "queues unavailable"};
constexpr Metric kCopies{&kQueueCopiesDiffer, "Diverged queue", "queues with diverged replicas"};
constexpr Metric kMembers{&kQueueMembersDiffer, "Disputed members", "queues with disputed members"};

class EndingOfQueue {
 public:
  EndingOfQueue(const QueueHistory& queue, const Record& record, Analysis& analysis)
      : queue_(queue), record_(record), analysis_(analysis) {}

  void judge_service() {
    const std::vector<const Call*>& fetches = queue_.final_fetches;
    const auto last_ok = std::find_if(fetches.rbegin(), fetches.rend(), std::mem_fn(&Call::ok));
    const bool ends_with_failures = last_ok != fetches.rbegin();
    if (!ends_with_failures) return;
    const Call& first_failure = **last_ok.base();
    if (!spans_grace_period(first_failure, *fetches.back())) return;
    if (may_lack_quorum()) return allow(kQueueStuck, "no fetch from " + weakened_name());
    report(kStuck, first_failure, *fetches.back(), "no fetch succeeded");
  }

  // The last answer of each node that can be compared.
  Replicas replicas() const {
    Replicas all;
    for (const Call* call : queue_.inspections)
      all[call->node] = call->reply;
    for (const replay::Incidents::Outage& outage : record_.incidents.outages())
      if (is_impaired(outage)) all.erase(outage.node);
    return may_lack_quorum() ? Replicas() : all;
  }

  // A node that was asked in vain may have the replica that differs.
  void note_uncompared() {
    if (queue_.inspections.empty()) return;
    if (may_lack_quorum()) return allow(kQueueCopiesDiffer, "no comparison of " + weakened_name());
    const auto& outages = record_.incidents.outages();
    const bool are_all_healthy =
        std::ranges::none_of(outages, [this](const auto& one) { return is_impaired(one); });
    const Replicas compared = replicas();
    for (raft::NodeId node{1}; node.value <= record_.incidents.nodes(); ++node) {
      if (compared.contains(node)) continue;
      const bool has_answered = std::ranges::contains(queue_.inspections, node, &Call::node);
      if (has_answered) {
        allow(kQueueCopiesDiffer, fmt::format("no comparison of {} on {}, which is damaged or down",
                                              quoted_name(), node::node_name(node)));
        continue;
      }
      const std::string silence = fmt::format("{} never answered `inspect_queue` for {}",
                                              node::node_name(node), quoted_name());
      // A driver may need the other nodes for its answer.
      if (are_all_healthy) analysis_.findings.unknown = silence + ", so not all were compared";
      allow(kQueueCopiesDiffer, "that " + silence);
    }
  }

  void judge(const Replicas& replicas) {
    const Call* resize = queue_.last_resize();
    const bool lacks_resize = resize != nullptr && !have_members_of(resize->asked, replicas);
    const bool has_equal_members = have_equal_members(replicas) && !lacks_resize;
    if (has_equal_members && have_equal_content(replicas)) return;
    RAFT_ASSERT(!queue_.inspections.empty());
    const Call& first = *queue_.inspections.front();
    const Call& last = *queue_.inspections.back();
    const auto has_late_answer = [&](const auto& replica) {
      return std::ranges::any_of(queue_.inspections, [&](const Call* call) {
        return call->node == replica.first && spans_grace_period(first, *call);
      });
    };
    if (!std::ranges::all_of(replicas, has_late_answer)) {
      analysis_.findings.unknown = fmt::format(
          "the replicas of {} differed, and had too little time to agree", quoted_name());
      return;
    }
    std::vector<std::string> answers;
    for (const auto& [node, replica] : replicas) {
      const std::string text =
          has_equal_members ? replica.digest : fmt::format("{}", fmt::join(replica.members, " "));
      answers.push_back(node::node_name(node) + " reports " +
                        (text.empty() ? "no replica" : fmt::format("{:?}", text.substr(0, 200))));
    }
    report(has_equal_members ? kCopies : kMembers, first, last,
           fmt::format(
               "{}: {}",
               lacks_resize ? resize->name() + " was not in effect" : "the nodes did not agree",
               fmt::join(answers, ", ")));
    if (lacks_resize) analysis_.findings.violations.back().missing = resize->as_write();
  }

 private:
  std::string quoted_name() const { return evidence::in_quotes(queue_.name); }
  std::string weakened_name() const {
    return quoted_name() + ", which was resized, and may lack a quorum";
  }
  void allow(const Rule& rule, std::string what) {
    analysis_.findings.allowed.emplace_back(&rule, std::move(what));
  }
  bool spans_grace_period(const Call& first, const Call& last) const {
    return last.ended.at - first.began.at >= record_.incidents.grace();
  }
  // The node never came back, or its server may refuse its files or lack what they had.
  bool is_impaired(const replay::Incidents::Outage& outage) const {
    return outage.how == node::ProcessEnd::damaged ||
           (outage.to == raft::Time::max() && outage.from < record_.calls.back().began.at);
  }
  bool may_lack_quorum() const {
    return queue_.was_resized() &&
           std::ranges::any_of(record_.incidents.outages(),
                               [this](const auto& one) { return is_impaired(one); });
  }
  void report(const Metric& metric, const Call& first, const Call& last, std::string_view what) {
    const std::string account =
        fmt::format("on {}, from {} until {}, {}", quoted_name(), record_.clock(first.began.at),
                    record_.clock(last.ended.at), what);
    const Call* change = queue_.changes.empty() ? nullptr : queue_.changes.back();
    analysis_.add(metric, account, {&last, &first, change}).late = wait_between(first, last);
  }

  const QueueHistory& queue_;
  const Record& record_;
  Analysis& analysis_;
};

}  // namespace

const Call* empty_since(const QueueHistory& queue, int timeouts) {
  const std::vector<const Call*>& fetches = queue.final_fetches;
  const auto busy = std::find_if(fetches.rbegin(), fetches.rend(), [](const Call* fetch) {
    return !fetch->ok() || !fetch->reply.messages.empty();
  });
  if (busy == fetches.rbegin()) return nullptr;
  const Call* first = *busy.base();
  // The request has the timeout rounded up.
  const std::chrono::milliseconds timeout(first->asked.ttl_ms - 1);
  return fetches.back()->ended.at - first->ended.at >= timeouts * timeout ? first : nullptr;
}

void judge_endings(const std::map<std::string, QueueHistory>& queues, const Record& record,
                   Analysis& analysis) {
  std::uint64_t asked = 0;
  std::uint64_t listed = 0;
  std::uint64_t compared = 0;
  for (const auto& [name, queue] : queues) {
    EndingOfQueue ending(queue, record, analysis);
    ending.judge_service();
    asked += queue.final_fetches.empty() ? 0U : 1U;
    const Replicas replicas = ending.replicas();
    ending.note_uncompared();
    ending.judge(replicas);
    const auto has_members = [](const auto& one) { return !one.second.members.empty(); };
    const auto has_content = [](const std::string& digest) { return !digest.empty(); };
    listed += std::ranges::count_if(replicas, has_members) > 1 ? 1U : 0U;
    compared += std::ranges::count_if(digests_of(replicas), has_content) > 1 ? 1U : 0U;
  }
  Findings& findings = analysis.findings;
  findings.tallies.insert(findings.tallies.end(),
                          {{kStuck, asked}, {kCopies, compared}, {kMembers, listed}});
  findings.saw += fmt::format("; {} with compared replicas", compared);
}

}  // namespace workloads::queue
