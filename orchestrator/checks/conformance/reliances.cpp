// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/conformance/reliances.h"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace checks::spec {
namespace {

const Rule kDenial{
    "conformance.no_leader_heard", Rule::timing, "Leader stickiness (dissertation, 4.2.3)",
    "\"if a server receives a RequestVote request within the minimum election timeout of hearing "
    "from a current leader, it does not update its term or grant its vote\"; otherwise it votes."};
const Rule kLeaseLimit{"conformance.lease_expired", Rule::safety,
                       "Leases (dissertation, 6.4.1, paraphrased)",
                       "a leader trusts the answers of a quorum for no longer than the election "
                       "timeout, because another leader may exist after that."};
// A message may wait so long at a node before the node handles it.
constexpr raft::Duration kHandling{100'000};
// Of the reads that a leader serves by its lease within this time, one is enough.
constexpr raft::Duration kOneIn{10'000};

}  // namespace

void Reliances::add(Reliance reliance, const evidence::NodeEvent& event, const State& state) {
  if (reliance == Reliance::none) return;
  const auto* denied = std::get_if<evidence::VoteDenied>(&event.detail);
  const Step step{reliance,
                  event.node,
                  denied ? denied->candidate : raft::NodeId{},
                  event.role == raft::Role::leader,
                  state.protocol->election_timeout_min,
                  event.at,
                  event.where};
  const bool repeats = reliance == Reliance::lease && !steps_.empty() &&
                       steps_.back().reliance == reliance && steps_.back().node == step.node &&
                       steps_.back().at / kOneIn == step.at / kOneIn;
  if (repeats) steps_.pop_back();
  steps_.push_back(step);
}

void Reliances::thin_out(const replay::Replay& run) {
  if (steps_.empty()) return;
  const std::vector<const replay::Change*> changes = run.course().changes();
  const raft::Time known_until = run.now() - std::chrono::seconds(1);
  const auto replaces = [&](const Step& later, const Step& earlier) {
    if (later.reliance != Reliance::lease || earlier.reliance != Reliance::lease ||
        later.node != earlier.node)
      return false;
    const auto next =
        std::ranges::upper_bound(changes, earlier.at + kHandling, {}, &replay::Change::at);
    return later.at < known_until && (next == changes.end() || later.at + kHandling < (*next)->at);
  };
  std::vector<Step> kept;
  for (const Step& step : steps_) {
    if (!kept.empty() && replaces(step, kept.back())) kept.pop_back();
    kept.push_back(step);
  }
  steps_ = std::move(kept);
}

void Reliances::judge(const replay::Replay& run, const std::function<void(Violation)>& on_wrong) {
  std::sort(steps_.begin(), steps_.end(), [](const Step& a, const Step& b) {
    return std::tuple(a.at, a.where.file, a.where.line) <
           std::tuple(b.at, b.where.file, b.where.line);
  });
  replay::Surroundings now(run.course());
  for (const Step& step : steps_) {
    // The end of a fault may be recorded a little after the first message has passed.
    now.advance_to(step.at + kHandling);
    const replay::Connectivity& network = now.network();
    const raft::Time clock = network.right_clock_since(step.node);
    if (clock == replay::Surroundings::kNever) continue;
    const std::string node = node::node_name(step.node);
    if (step.reliance == Reliance::lease) {
      const raft::Time answered = std::max(now.answered_until(step.node), clock);
      if (step.at < answered + step.limit + kHandling) continue;
      on_wrong({{kLeaseLimit},
                fmt::format("{} {} served a read by its lease {} ms after a quorum could answer it "
                            "for the last time. The minimum election timeout is {} ms.",
                            kLeaseLimit.with_source(), node, (step.at - answered).count() / 1000,
                            step.limit.count() / 1000),
                {step.where},
                step.at});
      continue;
    }
    const raft::Time steady = network.steady_since(step.node);
    if (steady == replay::Surroundings::kNever) continue;
    const raft::Time heard = std::max(
        step.leads ? now.answered_until(step.node) : now.heard_until(step.node, step.candidate),
        steady);
    if (step.at < heard + step.limit + kHandling) continue;
    // A stall may have delayed a message of the leader.
    on_wrong({.broken = {kDenial},
              .account = fmt::format(
                  "{} {} denied its vote to {} because it had heard from a leader, but no "
                  "leader could reach it for {} ms. The minimum election timeout is {} ms.",
                  kDenial.with_source(), node, node::node_name(step.candidate),
                  (step.at - heard).count() / 1000, step.limit.count() / 1000),
              .lines = {step.where},
              .seen = step.at,
              .late = Timing{step.at - step.limit - kHandling}});
  }
}

}  // namespace checks::spec
