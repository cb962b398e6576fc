// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/queue/ending.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/workloads/queue/drain.h"

namespace workloads::queue {
namespace {

const Rule kQueueStuck{"queue.unavailable", Rule::timing, "Queues",
                       "after the faults, each queue serves again."};
const Rule kQueueCopiesDiffer{"queue.replicas_differ", Rule::timing, "Queues",
                              "at rest, the replicas of a queue have the same content."};
const Rule kQueueMembersDiffer{"queue.members_differ", Rule::timing, "Queues",
                               "at rest, the nodes agree on which of them have a replica."};
constexpr Metric kStuck{&kQueueStuck, "Unavailable queue", "queues unavailable"};
constexpr Metric kCopies{&kQueueCopiesDiffer, "Diverged queue", "queues with diverged replicas"};
constexpr Metric kMembers{&kQueueMembersDiffer, "Disputed members", "queues with disputed members"};

class EndingOfQueue {
 public:
  EndingOfQueue(const QueueHistory& queue, const Record& record, Analysis& analysis)
      : queue_(queue), record_(record), analysis_(analysis) {}

  void judge_service() {
    const std::vector<const Call*>& fetches = queue_.final_fetches;
    const auto failing = std::find_if(fetches.rbegin(), fetches.rend(), std::mem_fn(&Call::ok));
    if (failing == fetches.rbegin() || !is_long(**failing.base(), *fetches.back()) ||
        may_lack_quorum())
      return;
    report(kStuck, **failing.base(), *fetches.back(), "no fetch succeeded");
  }

  // Returns whether two replicas were compared.
  bool judge_replicas() {
    Replicas replicas;
    for (const Call* call : queue_.inspections)
      replicas[call->node] = call->reply;
    for (const replay::Incidents::Outage& outage : record_.incidents.outages())
      if (is_impaired(outage)) replicas.erase(outage.node);
    if (replicas.size() < 2 || may_lack_quorum()) return false;
    const bool has_equal_members = have_equal_members(replicas);
    if (has_equal_members && have_equal_content(replicas)) return true;
    const Call& first = *queue_.inspections.front();
    const Call& last = *queue_.inspections.back();
    if (!is_long(first, last)) {
      analysis_.findings.unknown = fmt::format(
          "the replicas of {} differed, and had too little time to agree", quoted_name());
      return false;
    }
    std::vector<std::string> answers;
    for (const auto& [node, replica] : replicas) {
      const std::string text =
          has_equal_members ? replica.digest : fmt::format("{}", fmt::join(replica.members, " "));
      answers.push_back(
          node::node_name(node) + " reports " +
          (replica.members.empty() ? "no replica" : fmt::format("{:?}", text.substr(0, 200))));
    }
    report(has_equal_members ? kCopies : kMembers, first, last,
           fmt::format("the nodes did not agree: {}", fmt::join(answers, ", ")));
    return true;
  }

 private:
  std::string quoted_name() const { return evidence::in_quotes(queue_.name); }
  bool is_long(const Call& first, const Call& last) const {
    return last.ended.at - first.began.at >= record_.incidents.grace();
  }
  // Its server may refuse its files, or may lack what they had.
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

const Call* empty_since(const QueueHistory& queue) {
  const std::vector<const Call*>& fetches = queue.final_fetches;
  const auto busy = std::find_if(fetches.rbegin(), fetches.rend(), [](const Call* fetch) {
    return !fetch->ok() || !fetch->reply.messages.empty();
  });
  if (busy == fetches.rbegin()) return nullptr;
  const Call* first = *busy.base();
  // The request has the timeout rounded up.
  const std::chrono::milliseconds timeout(first->asked.ttl_ms - 1);
  return fetches.back()->ended.at - first->ended.at >= kQuietTimeouts * timeout ? first : nullptr;
}

void judge_endings(const std::map<std::string, QueueHistory>& queues, const Record& record,
                   Analysis& analysis) {
  std::uint64_t asked = 0;
  std::uint64_t compared = 0;
  for (const auto& [name, queue] : queues) {
    EndingOfQueue ending(queue, record, analysis);
    ending.judge_service();
    asked += queue.final_fetches.empty() ? 0U : 1U;
    compared += ending.judge_replicas() ? 1U : 0U;
  }
  Findings& findings = analysis.findings;
  findings.tallies.insert(findings.tallies.end(),
                          {{kStuck, asked}, {kCopies, compared}, {kMembers, compared}});
  findings.saw +=
      fmt::format("; the replicas of {} were compared", evidence::count(compared, "queue"));
}

}  // namespace workloads::queue
