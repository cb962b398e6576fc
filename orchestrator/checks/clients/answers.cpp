// SPDX-License-Identifier: Apache-2.0
// Liveness as clients see it: while the cluster owes service (liveness/obligations.h), and after a
// grace period, its writes and reads succeed, and its elections end.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/checks/clients/from_clients.h"
#include "orchestrator/checks/liveness/obligations.h"
#include "orchestrator/evidence/describe.h"

namespace checks::from_clients {
namespace {

const Rule kUnavailable{"liveness.unavailable", Rule::timing, "Availability (section 2)",
                        "a cluster works as long as a majority of its servers can communicate."};
const Rule kMostlyFails{"liveness.mostly_fails", Rule::timing, "Availability (section 2)",
                        "a healthy cluster does not fail nearly all of its requests."};
const Rule kEndlessElections{"liveness.endless_elections", Rule::timing, "Timing (section 5.6)",
                             "a healthy cluster keeps a steady leader."};

class AnswersCome final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (std::holds_alternative<evidence::StepFired>(event.detail)) steps_.push_back(event.at);
    note_start_up(event);
  }

  void on_node(const evidence::NodeEvent& event) override {
    if (std::holds_alternative<evidence::ConfigChanged>(event.detail))
      reconfigured_at_ = std::min(reconfigured_at_, event.at);
  }

 private:
  using Service = replay::Service;
  static constexpr std::array kNouns{"operation", "write", "read"};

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
    const replay::ElectionSettings& settings = run().course().settings();
    if (settings.spread() < settings.heartbeat_interval) return {{}, {}, false};  // votes may split
    raft::Duration degraded{};
    for (Obligation owed : obligations_in(run())) {
      owed.to = std::min(owed.to, reconfigured_at_);
      if (!owed.is_of_all) degraded = std::max(degraded, owed.to - owed.from);
      judge_elections(owed);
      for (const Service::Requests requests : {Service::kAny, Service::kWrites, Service::kReads}) {
        if (judge_gaps(owed, requests) || judge_failures(owed, requests)) break;
      }
    }
    const auto succeeded = [](const Service::Outcome& one) { return one.successes > 0; };
    if (std::ranges::none_of(run().service().outcomes(Service::kAny), succeeded))
      return {{}, {}, false};
    return having_seen(
        fmt::format("while service was owed, clients waited at most {:.1f} s of the {:.1f} s "
                    "allowed; a majority owed it for up to {:.1f} s",
                    in_seconds(longest_), in_seconds(patience()), in_seconds(degraded)));
  }

  // A server that was slow to serve after its first start may be as slow after each other one.
  raft::Duration patience() const {
    return run().incidents().grace() + 2 * (first_step_.value_or(all_ready_) - all_ready_);
  }

  // The healthy nodes are not to blame while a client waits for one of the others.
  bool is_fair(const Obligation& owed, const Service::Outcome& outcome) const {
    if (owed.is_of_all) return true;
    if (outcome.attempts <= 1) return std::ranges::count(owed.nodes, outcome.node) > 0;
    return (outcome.to - outcome.from) / static_cast<std::int64_t>(outcome.attempts) <
           patience() / 8;
  }

  // The longest part of the time without a late answer, which would show mere overload.
  raft::Duration unanswered_part(replay::Interval time) const {
    const std::vector<raft::Time>& late = run().service().late_answers();
    raft::Duration longest{};
    for (auto at = std::ranges::upper_bound(late, time.from); at != late.end() && *at < time.to;
         ++at)
      longest = std::max(longest, *at - std::exchange(time.from, *at));
    return std::max(longest, time.to - time.from);
  }

  // Whether so many requests have failed that chance does not explain it.
  bool has_enough_failures(const Obligation& owed, Service::Requests requests,
                           const Service::Gap& gap) const {
    // One stuck read must not count as an outage of all reads.
    const std::uint64_t needed = requests == Service::kAny ? 0 : 3;
    // Where only the leader serves, a follower's refusal sends a client to the next node. That may
    // be an absent one for several clients in a row, and a write then ends before it has met the
    // leader.
    constexpr std::uint64_t kNeededAtAbsentNodes = 80;
    if (owed.is_of_all || gap.failures >= kNeededAtAbsentNodes) return gap.failures >= needed;
    std::uint64_t of_healthy_nodes = 0;
    for (const Service::Outcome& one : run().service().outcomes(requests, gap.from)) {
      if (one.from >= gap.to) break;
      // A request with more attempts than there are nodes has met them all.
      const bool has_met_them =
          one.attempts > run().incidents().nodes() || std::ranges::count(owed.nodes, one.node) > 0;
      if (has_met_them && (one.successes == 0 || one.to - one.from > patience() / 4))
        of_healthy_nodes += std::max<std::uint64_t>(one.attempts, 1);
    }
    return gap.failures >= needed && of_healthy_nodes >= std::max<std::uint64_t>(needed, 1);
  }

  bool judge_gaps(const Obligation& owed, Service::Requests requests) {
    bool has_failed = false;
    const auto fair = [&](const Service::Outcome& one) { return is_fair(owed, one); };
    for (const Service::Gap& gap : run().service().gaps(requests, owed, patience() / 4, fair)) {
      if (!has_enough_failures(owed, requests, gap)) continue;
      const raft::Duration waited = std::min(gap.waited, unanswered_part(gap));
      longest_ = std::max(longest_, waited);
      if (waited <= patience()) continue;
      has_failed = true;
      found(kUnavailable, owed, gap, gap.where, waited - patience(),
            fmt::format("For {:.1f} s no {} succeeded", in_seconds(waited), kNouns.at(requests)));
    }
    return has_failed;
  }

  // Judges windows that last for a grace period, and have enough operations to rule out chance.
  bool judge_failures(const Obligation& owed, Service::Requests requests) {
    constexpr std::uint64_t kMinOperations = 40;
    constexpr std::uint64_t kFailuresPerSuccess = 8;
    raft::Time since = owed.from + patience();
    std::uint64_t failures = 0;
    std::uint64_t successes = 0;
    for (const Service::Outcome& one : run().service().outcomes(requests, since)) {
      if (one.to > owed.to) break;
      successes += one.successes;
      failures += one.successes == 0 && std::ranges::count(owed.nodes, one.node) > 0 ? 1U : 0U;
      if (one.to - since < patience() || failures + successes < kMinOperations) continue;
      if (failures > kFailuresPerSuccess * successes &&
          unanswered_part({since, one.to}) >= patience()) {
        found(kMostlyFails, owed, {since, one.to}, one.where, {},
              fmt::format("{} of {} {}s failed within {:.1f} s", failures, failures + successes,
                          kNouns.at(requests), in_seconds(one.to - since)));
        return true;
      }
      since = one.to;
      failures = successes = 0;
    }
    return false;
  }

  void judge_elections(const Obligation& owed) {
    constexpr std::ptrdiff_t kTooMany = 6;  // within a grace period
    std::vector<raft::Time> times;
    std::pair<raft::NodeId, raft::Term> latest;
    for (const replay::Incidents::Election& election : run().incidents().elections()) {
      // A status query that times out makes one leadership look like two.
      const std::pair leadership(election.winner, election.term);
      if (election.at > owed.to) break;
      if (election.at < owed.from + patience() ||
          std::ranges::count(owed.nodes, election.winner) == 0 ||
          std::exchange(latest, leadership) == leadership)
        continue;
      times.push_back(election.at);
      const raft::Time since = election.at - patience();
      const auto elections = times.end() - std::ranges::lower_bound(times, since);
      // Each step may have moved the leadership.
      const auto steps =
          std::ranges::upper_bound(steps_, election.at) - std::ranges::lower_bound(steps_, since);
      if (elections - 2 * steps < kTooMany) continue;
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
    raft::Time served{};
    for (const Service::Outcome& one : run().service().outcomes(Service::kWrites)) {
      if (one.successes > 0 && one.to <= outage) served = one.last;
    }
    std::set<raft::NodeId> cited;
    for (const replay::DiskHistory::Harm& harm : run().disks().harms()) {
      if (harm.at + replay::Incidents::kLogDelay < served || !harm.is_before(outage) ||
          violation.lines.size() == kMaxLines || !cited.insert(harm.node).second)
        continue;
      violation.account += fmt::format(" Just before, {}.", harm.sentence);
      violation.lines.push_back(harm.where);
    }
  }

  std::vector<raft::Time> steps_;
  raft::Time reconfigured_at_ = raft::Time::max();  // by a kind that logs its configurations
  raft::Duration longest_{};
  raft::Time all_ready_{};
  std::optional<raft::Time> first_step_;
};

}  // namespace

std::unique_ptr<Check> liveness() {
  return std::make_unique<AnswersCome>();
}

}  // namespace checks::from_clients
