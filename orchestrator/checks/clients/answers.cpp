// SPDX-License-Identifier: Apache-2.0
// Liveness as clients see it: while the cluster owes service (liveness/obligations.h), and after a
// grace period, its writes and reads succeed, and its elections end.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/checks/clients/from_clients.h"
#include "orchestrator/checks/liveness/obligations.h"
#include "orchestrator/checks/servers/resignations.h"
#include "orchestrator/evidence/describe.h"

namespace checks::from_clients {
namespace {

const Rule kUnavailable{"liveness.unavailable", Rule::timing, "Availability (section 2)",
                        "a cluster works as long as a majority of its servers can communicate."};
const Rule kMostlyFails{"liveness.mostly_fails", Rule::timing, "Availability (section 2)",
                        "a healthy cluster serves most of the time."};
const Rule kEndlessElections{"liveness.endless_elections", Rule::timing, "Timing (section 5.6)",
                             "a healthy cluster keeps a steady leader."};

class AnswersCome final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const auto* step = std::get_if<evidence::StepFired>(&event.detail);
    if (step != nullptr && step->moves_leader) moves_.push_back(event.at);
    note_start_up(event);
  }

  void on_node(const evidence::NodeEvent& event) override {
    resignations_.on_node(event);
    if (std::holds_alternative<evidence::ConfigChanged>(event.detail))
      reconfigured_at_ = std::min(reconfigured_at_, event.at);
  }

 private:
  using Service = replay::Service;
  static constexpr std::array kNouns{"write", "read", "operation"};

  static double in_seconds(raft::Duration time) {
    return std::chrono::duration<double>(time).count();
  }

  void note_start_up(const evidence::FaultEvent& event) {
    if (std::holds_alternative<evidence::RunStarted>(event.detail)) all_ready_ = event.at;
    const auto* outcome = std::get_if<evidence::Expectation>(&event.detail);
    if (outcome != nullptr && outcome->ends_forming()) first_step_ = event.at;
    if (first_step_) return;
    if (std::holds_alternative<evidence::NodeReady>(event.detail)) all_ready_ = event.at;
    if (std::holds_alternative<evidence::StepFired>(event.detail)) first_step_ = event.at;
  }

  Conclusion conclude(const Ending& ending) override {
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    for (Violation& violation : resignations_.judge(run(), ledger()))
      report(std::move(violation));
    const raft::Time until = suspend_where_unsound();
    raft::Duration degraded{};
    std::size_t excused = 0;
    for (Obligation owed : obligations_in(run())) {
      owed.to = std::min(owed.to, until);
      if (owed.to <= owed.from) continue;
      if (!owed.is_of_all) {
        degraded = std::max(degraded, owed.to - owed.from);
        excused += run().service().failures_of_resized_queues(owed);
      }
      judge_elections(owed);
      judge_service(owed);
    }
    if (!run().service().last_success(Service::kAny) || until == run().incidents().start())
      return {.applies = false};
    return having_seen(
        fmt::format("while service was owed, clients waited at most {:.1f} s of the {:.1f} s "
                    "allowed; a majority owed it for up to {:.1f} s",
                    in_seconds(longest_), in_seconds(patience()), in_seconds(degraded)) +
        (excused == 0 ? "" : ", in which failed requests to resized queues were not judged"));
  }

  // A server that was slow to serve after its first start may be as slow after each other one.
  raft::Duration patience() const {
    return run().incidents().service_grace() + 2 * (first_step_.value_or(all_ready_) - all_ready_);
  }

  // Returns the time from which nothing is judged.
  raft::Time suspend_where_unsound() {
    const replay::ElectionSettings& settings = run().course().settings();
    const bool may_split_votes = settings.spread() < settings.heartbeat_interval &&
                                 !run().incidents().promises().draws_own_timeouts;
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
    constexpr std::array kAll{Service::kAny, Service::kWrites, Service::kReads};
    for (const Service::Requests requests : kAll)
      if (judge_outages(owed, requests)) return;
    for (const Service::Requests requests : kAll)
      if (judge_share(owed, requests)) return;
  }

  std::vector<Service::Outage> outages_in(const Obligation& owed,
                                          Service::Requests requests) const {
    return run().service().outages(requests, {owed, patience() / 4, owed.nodes});
  }

  // Returns whether it has found a violation.
  bool judge_outages(const Obligation& owed, Service::Requests requests) {
    const auto outages = outages_in(owed, requests);
    if (owed.to - owed.from > patience() &&
        (!outages.empty() || run().service().last_success(requests, owed.to) > owed.from)) {
      ledger().count(kUnavailable);
      ledger().count(kMostlyFails);
    }
    bool has_failed = false;
    for (const Service::Outage& outage : outages) {
      longest_ = std::max(longest_, outage.length());
      if (outage.length() <= patience()) continue;
      has_failed = true;
      found(kUnavailable, owed, outage, outage.where, outage.length() - patience(),
            fmt::format("For {:.1f} s no {} succeeded", in_seconds(outage.length()),
                        kNouns.at(requests)));
    }
    return has_failed;
  }

  // Short outages add up. One failover can fill at most half of the window.
  bool judge_share(const Obligation& owed, Service::Requests requests) {
    const auto outages = outages_in(owed, requests);
    const raft::Duration window = 2 * patience();
    const raft::Duration limit = window * 7 / 10;
    raft::Duration lost{};
    auto first = outages.begin();
    for (const Service::Outage& last : outages) {
      for (lost += last.length(); first->to < last.to - window; ++first)
        lost -= first->length();
      const replay::Interval time{std::max(first->from, last.to - window), last.to};
      const raft::Duration within = lost - (time.from - first->from);
      if (within <= limit) continue;
      if (run().service().was_overloaded(requests, time)) {
        suspend(kMostlyFails, time.from, "answers came later than the clients would wait");
        continue;
      }
      found(kMostlyFails, owed, time, last.where, {},
            fmt::format("For {:.1f} s of {:.1f} s no {} succeeded", in_seconds(within),
                        in_seconds(time.to - time.from), kNouns.at(requests)));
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
                               in_seconds(patience())));
    }
  }

  void found(const Rule& rule, const Obligation& owed, replay::Interval time, evidence::Where line,
             raft::Duration margin, const std::string& what) {
    const std::string who =
        owed.is_of_all ? "all nodes"
                       : evidence::names_of_nodes(owed.nodes) + ", with a majority of the voters,";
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
        run().service().last_success(Service::kWrites, outage).value_or(raft::Time{});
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
  raft::Duration longest_{};
  raft::Time all_ready_{};
  std::optional<raft::Time> first_step_;
};

}  // namespace

std::unique_ptr<Check> liveness() {
  return std::make_unique<AnswersCome>();
}

}  // namespace checks::from_clients
