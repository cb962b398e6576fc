// SPDX-License-Identifier: Apache-2.0
// Liveness as clients see it: while the cluster owes service (liveness/obligations.h), and after a
// grace period, its writes and reads succeed, and its elections end.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/checks/clients/from_clients.h"
#include "orchestrator/checks/liveness/judged_requests.h"
#include "orchestrator/checks/liveness/obligations.h"
#include "orchestrator/checks/servers/resignations.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/kinds/advice.h"
#include "orchestrator/workloads/queue/resizes.h"
#include "proxy/wire/seconds.h"

namespace checks::from_clients {
namespace {

const Rule kUnavailable{"liveness.unavailable", Rule::timing, "Availability (section 2)",
                        "a cluster works as long as a majority of its servers can communicate.",
                        by::kWipe | by::kUnclearReply};
const Rule kMostlyFails{"liveness.mostly_fails", Rule::timing, "Availability (section 2)",
                        "a healthy cluster serves most of the time.",
                        by::kWipe | by::kUnclearReply};
const Rule kEndlessElections{"liveness.endless_elections", Rule::timing, "Timing (section 5.6)",
                             "a healthy cluster keeps a steady leader."};

constexpr std::string_view kOverloaded = "answers came later than the clients would wait";

// One lost request, or one pause of the clients, proves nothing about the time until the next.
raft::Duration proven_part(const replay::Outage& outage) {
  return outage.length() - outage.longest_pause;
}

class AnswersCome final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const auto* step = std::get_if<evidence::StepFired>(&event.detail);
    if (step != nullptr && step->moves_leader) moves_.push_back(event.at);
    const auto* probe = std::get_if<evidence::ServiceProbed>(&event.detail);
    if ((probe != nullptr && probe->served) ||
        std::holds_alternative<evidence::AnsweredLate>(event.detail))
      has_served_unseen_ = true;
  }

  void on_node(const evidence::NodeEvent& event) override {
    resignations_.on_node(event);
    if (std::holds_alternative<evidence::ConfigChanged>(event.detail))
      reconfigured_at_ = std::min(reconfigured_at_, event.at);
  }

  void on_operation(const evidence::Operation& event) override { resizes_.on_operation(event); }

 private:
  using Outages = std::vector<replay::Outage>;

  Conclusion conclude(const Ending& ending) override {
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    Findings resignations = resignations_.judge(run(), ledger());
    for (Violation& violation : resignations.violations)
      report(std::move(violation));
    doubt_ = std::move(resignations.unknown);
    const raft::Time until = suspend_where_unsound();
    raft::Duration degraded{};
    for (Obligation owed : obligations_in(run())) {
      owed.to = std::min(owed.to, until);
      if (owed.to <= owed.from) continue;
      if (!owed.is_of_all && owed.is_promised) degraded = std::max(degraded, owed.to - owed.from);
      judge_elections(owed);
      judge_service(owed);
    }
    if (!doubt_.empty()) return cannot_tell(doubt_);
    const bool was_served = run().service().last_success(replay::kOperations) || has_served_unseen_;
    if (!was_served || until == run().incidents().start()) return {.applies = false};
    if (longest_ > run().incidents().service_grace() && longest_ <= patience())
      ledger().allow(kUnavailable, "a longer outage, since the first start was slow too");
    return having_seen(
        fmt::format("while service was owed, clients waited at most {:.1f} s of the {:.1f} s "
                    "allowed; a majority owed it for up to {:.1f} s",
                    squall::in_seconds(longest_), squall::in_seconds(patience()),
                    squall::in_seconds(degraded)));
  }

  raft::Duration patience() const { return run().incidents().recovery_limit(); }

  // Returns the time from which nothing is judged.
  raft::Time suspend_where_unsound() {
    const replay::ElectionSettings& settings = run().course().settings();
    const bool may_split_votes = settings.spread() < settings.heartbeat_interval &&
                                 !run().incidents().circumstances().draws_own_timeouts;
    const raft::Time since = may_split_votes ? run().incidents().start() : reconfigured_at_;
    for (const Rule* rule : {&kUnavailable, &kMostlyFails, &kEndlessElections}) {
      ledger().list(*rule);
      if (since == raft::Time::max()) continue;
      suspend(*rule, since,
              may_split_votes ? "votes may split for ever with these election timeouts"
                              : "the members have changed");
    }
    return since;
  }

  // Only the broadest violation is reported.
  void judge_service(const Obligation& owed) {
    std::vector<std::pair<replay::RequestClass, Outages>> all;
    for (const replay::RequestClass& of : run().service().classes()) {
      all.emplace_back(of, outages_by_clients(owed, of));
      all.emplace_back(of, run().service().outages_by_probes(of, owed));
      const bool was_asked = !all.back().second.empty() || !all[all.size() - 2].second.empty() ||
                             run().service().last_success(of, owed.to) > owed.from;
      if (!was_asked || owed.to - owed.from <= patience()) continue;
      ledger().count(kUnavailable);
      ledger().count(kMostlyFails);
    }
    for (const auto& [of, outages] : all)
      if (judge_lengths(owed, of, outages)) return;
    for (const auto& [of, outages] : all)
      if (judge_share(owed, of, outages)) return;
    for (const replay::RequestClass& of : run().service().classes())
      if (!of.queue.empty()) note_unproven_wait(owed, of);
  }

  // A broker may drop a request and serve the next one, and no probe can ask a queue. So a request
  // that hangs for longer than the limit, while none succeeds, proves neither an outage nor
  // service.
  void note_unproven_wait(const Obligation& owed, const replay::RequestClass& of) {
    for (const replay::Service::Sent& request : run().service().requests(of, owed)) {
      const raft::Time from = std::max(request.from, owed.from);
      const raft::Time due = from + patience();
      const bool is_overdue = due < std::min(request.to, owed.to);
      if (!is_overdue || !excuse_for_queue(owed, of.queue, request).empty()) continue;
      const bool has_served_others = run().service().last_success(of, due) > from;
      if (has_served_others) continue;
      doubt_ = fmt::format(
          "from {}, no {} succeeded within {:.1f} s, but too few were sent to prove an outage; "
          "lower `request_timeout` and `give_up_after`",
          run().incidents().clock(from), one_of(of), squall::in_seconds(patience()));
      return;
    }
  }

  // Why the nodes that owe service may lack a quorum of the queue; empty if they have one.
  std::string_view excuse_for_queue(const Obligation& owed, const std::string& queue,
                                    replay::Interval time) const {
    constexpr unsigned kMinReplicas = 3;
    const bool has_all_copies =
        owed.is_of_all && std::ranges::none_of(run().disks().harms(), [&](const auto& harm) {
          return harm.is_damage() && harm.at <= time.to;
        });
    if (has_all_copies) return {};
    if (resizes_.concern(queue, time)) return "failed requests to a resized queue";
    const bool may_be_on_few_nodes = !owed.is_of_all && run().incidents().nodes() > kMinReplicas;
    return may_be_on_few_nodes ? "failed requests to a queue that may be on absent nodes" : "";
  }

  Outages outages_by_clients(const Obligation& owed, const replay::RequestClass& of) {
    const replay::Service& service = run().service();
    const RequestCriteria asking{owed, run().incidents().nodes(), patience() / 4,
                                 service.has_probes()};
    const std::vector<replay::Interval> rests = service.rests(of, patience());
    const auto outages_among = [&](const std::vector<replay::Service::Sent>& requests) {
      return replay::outages_of(judged_requests(requests, asking), rests);
    };
    const auto has_long_one = [this](const Outages& outages) {
      return std::ranges::any_of(outages,
                                 [this](const auto& one) { return proven_part(one) > patience(); });
    };
    std::vector<replay::Service::Sent> requests = service.requests(of, owed);
    const Outages unexcused = outages_among(requests);

    // A follower may refuse its client for ever. The probes ask all nodes.
    if (!status(on::kRoamingClients).applies()) {
      if (has_long_one(unexcused))
        ledger().allow(kUnavailable, "an outage of clients that may not change their node");
      return {};
    }

    std::string_view excuse;
    std::erase_if(requests, [&](const replay::Service::Sent& request) {
      if (!request.is_of_queue || request.has_succeeded) return false;
      const std::string_view own = excuse_for_queue(owed, of.queue, request);
      if (!own.empty()) excuse = own;
      return !own.empty();
    });
    const std::vector<raft::Time> late_answers = service.late_answers(of, owed);
    if (excuse.empty() && late_answers.empty()) return unexcused;
    // The server has served, although its client had given up.
    for (const raft::Time late : late_answers)
      requests.push_back({{{late, late}, true}});
    Outages outages = outages_among(requests);
    if (has_long_one(unexcused) && !has_long_one(outages))
      ledger().allow(kUnavailable,
                     excuse.empty() ? "an outage in which answers came late" : excuse);
    return outages;
  }

  static std::string one_of(const replay::RequestClass& of) {
    return std::string(of.noun) + (of.queue.empty() ? "" : " of " + evidence::in_quotes(of.queue));
  }

  // Returns whether it has found a violation.
  bool judge_lengths(const Obligation& owed, const replay::RequestClass& of,
                     const Outages& outages) {
    bool has_failed = false;
    for (const replay::Outage& outage : outages) {
      longest_ = std::max(longest_, proven_part(outage));
      if (proven_part(outage) <= patience()) continue;
      has_failed = true;
      found(kUnavailable, owed, outage, outage.where, proven_part(outage) - patience(),
            fmt::format("For {:.1f} s no {} succeeded", squall::in_seconds(outage.length()),
                        one_of(of)));
    }
    return has_failed;
  }

  // The cluster was slow, but not down. A server that stalls gives its late answers in bursts, and
  // each burst has one line.
  bool was_overloaded(const replay::RequestClass& of, replay::Interval time) const {
    constexpr std::chrono::seconds kMaxMeanGap{2};
    return std::ssize(run().service().late_answers(of, time)) * kMaxMeanGap >= time.to - time.from;
  }

  // Short outages add up. One failover can fill at most half of the window.
  bool judge_share(const Obligation& owed, const replay::RequestClass& of, const Outages& outages) {
    const raft::Duration window = 2 * patience();
    const raft::Duration limit = window * 7 / 10;
    raft::Duration lost{};
    auto first = outages.begin();
    for (auto last = outages.begin(); last != outages.end(); ++last) {
      for (lost += last->length(); first->to < last->to - window; ++first)
        lost -= first->length();
      const replay::Interval time{std::max(first->from, last->to - window), last->to};
      const raft::Duration within = lost - (time.from - first->from);
      if (within <= limit) continue;
      const raft::Duration longest_pause =
          std::ranges::max_element(first, last + 1, {}, &replay::Outage::longest_pause)
              ->longest_pause;
      if (within - longest_pause <= limit) continue;
      if (was_overloaded(of, time)) {
        suspend(kMostlyFails, time.from, kOverloaded);
        continue;
      }
      found(kMostlyFails, owed, time, last->where, {},
            fmt::format("For {:.1f} s of {:.1f} s no {} succeeded", squall::in_seconds(within),
                        squall::in_seconds(time.to - time.from), one_of(of)));
      return true;
    }
    return false;
  }

  bool follows_action(raft::Time election) const {
    const replay::Incidents& incidents = run().incidents();
    return std::ranges::any_of(incidents.faults(), [&](const replay::Incidents::Fault& fault) {
      return fault.is_maintenance && fault.from <= election &&
             election - incidents.election_timeout() <= fault.to;
    });
  }

  void judge_elections(const Obligation& owed) {
    constexpr std::ptrdiff_t kTooMany = 6;  // within a grace period
    if (!run().incidents().elections().empty() && owed.to - owed.from > patience())
      ledger().count(kEndlessElections);
    std::vector<raft::Time> times;
    std::pair<raft::NodeId, raft::Term> latest;
    for (const replay::Incidents::Election& election : run().incidents().elections()) {
      // A status query that times out makes one leadership look like two.
      const std::pair leadership(election.winner, election.term);
      if (election.at > owed.to) break;
      if (election.at < owed.from + patience() ||
          std::ranges::count(owed.nodes, election.winner) == 0 ||
          std::exchange(latest, leadership) == leadership || follows_action(election.at))
        continue;
      times.push_back(election.at);
      const raft::Time since = election.at - patience();
      const auto elections = times.end() - std::ranges::lower_bound(times, since);
      const auto moves =
          std::ranges::upper_bound(moves_, election.at) - std::ranges::lower_bound(moves_, since);
      if (elections - 2 * moves < kTooMany) continue;
      return found(kEndlessElections, owed, {since, election.at}, election.where, {},
                   fmt::format("{} leaders were elected within {:.1f} s", elections,
                               squall::in_seconds(patience())));
    }
  }

  void found(const Rule& rule, const Obligation& owed, replay::Interval time, evidence::Where line,
             raft::Duration margin, const std::string& what) {
    const std::string who =
        owed.is_of_all ? "all nodes"
                       : evidence::names_of_nodes(owed.nodes) + ", with a majority of the voters,";
    if (!owed.is_promised) {
      doubt_ = fmt::format(
          "{}, although {} had been healthy and connected since {}. The kind does not say whether "
          "they must serve: add {}, or `all` if it needs every node",
          what, who, run().incidents().clock(owed.from),
          scenario::advice::majority_serves().text());
      return;
    }
    Violation violation{
        .broken = {rule},
        .account = fmt::format("{} {}, although {} had been healthy and connected since {}.",
                               rule.with_source(), what, who, run().incidents().clock(owed.from)),
        .lines = {line},
        .seen = time.to,
        .late = Timing{time.from, margin}};
    cite_harm_since_last_write(time.from, violation);
    report(std::move(violation));
  }

  // A harm after which the cluster has served is no evidence of a cause.
  void cite_harm_since_last_write(raft::Time outage, Violation& violation) const {
    constexpr std::size_t kMaxLines = 4;
    const raft::Time served =
        run().service().last_success(replay::kWrites, outage).value_or(raft::Time{});
    std::set<raft::NodeId> cited;
    for (const replay::DiskHistory::Harm& harm : run().disks().harms()) {
      if (harm.at + replay::Incidents::kLogDelay < served || !harm.is_before(outage) ||
          violation.lines.size() == kMaxLines || !cited.insert(harm.node).second)
        continue;
      violation.account += fmt::format(" Just before, {}.", harm.sentence);
      violation.lines.push_back(harm.where);
    }
  }

  std::vector<raft::Time> moves_;                   // the steps that may have moved the leadership
  raft::Time reconfigured_at_ = raft::Time::max();  // by a kind that logs its configurations
  from_servers::Resignations resignations_;
  workloads::queue::Resizes resizes_;
  bool has_served_unseen_ = false;  // a probe, or a client that had given up
  raft::Duration longest_{};
  std::string doubt_;
};

}  // namespace

std::unique_ptr<Check> liveness() {
  return std::make_unique<AnswersCome>();
}

}  // namespace checks::from_clients
