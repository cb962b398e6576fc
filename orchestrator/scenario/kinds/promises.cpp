// SPDX-License-Identifier: Apache-2.0
// The promises of a cluster are the weakest among those of its kinds.
#include <algorithm>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"

namespace scenario {
namespace {

// A server that is told only one end of the range spreads its timeouts by itself.
bool draws_own_timeouts(const NodeKind* kind) {
  return !has(*kind, can::kElectionTimeout) || takes_only_min_timeout(*kind);
}

Duration own_election_timeout_of(const std::vector<const NodeKind*>& kinds) {
  Duration longest{};
  for (const NodeKind* kind : kinds) {
    if (!kind->speaks.is_binary() || !kind->time_scale || has(*kind, can::kElectionTimeout))
      return {};
    longest = std::max<Duration>(longest, kUsualElectionTimeout * *kind->time_scale);
  }
  return longest;
}

KillFault::Address change_of_address(const Step& step) {
  const auto* kill = fault_in<KillFault>(step);
  return kill != nullptr ? kill->address : KillFault::Address::same;
}

}  // namespace

bool has_dynamic_addresses(const Scenario& scenario) {
  if (is_led_by_tests(scenario)) return true;
  return std::ranges::any_of(all_steps(scenario.steps), [](const Step* step) {
    const auto* machine = fault_in<MachineFault>(*step);
    const bool hits_names =
        machine != nullptr && squall::traits_of(machine->effect).acts_on == squall::ActsOn::names;
    return hits_names || change_of_address(*step) != KillFault::Address::same;
  });
}

node::Terms terms_of(const Scenario& scenario) {
  node::Terms terms;
  auto& [weakest, circumstances, experiments] = terms;
  circumstances.clients_are_pinned = scenario.workload && !scenario.workload->at.empty();
  for (const Step* step : all_steps(scenario.steps)) {
    if (change_of_address(*step) == KillFault::Address::swapped)
      circumstances.addresses_are_reused = true;
    const auto* recovery = std::get_if<RecoverStep>(&step->action);
    if (recovery != nullptr && recovery->may_lose) circumstances.survives_recovery = false;
  }
  const std::vector<const NodeKind*> kinds = kinds_of(scenario);
  for (const auto& [key, time] : node::kPromisedTimes) {
    weakest.*time = {};
    for (const NodeKind* kind : kinds)
      weakest.*time = std::max(weakest.*time, kind->server().promises.*time);
  }
  // A kind that logs every step has a check of liveness that needs neither.
  if (!offers(scenario, can::kCauses)) {
    circumstances.majority_serves = std::ranges::all_of(kinds, [&](const NodeKind* kind) {
      return kind->process().available.empty() ? reports_roles(*kind) || scenario.fails_over
                                               : kind->process().available == "majority";
    });
    circumstances.majority_may_serve =
        !circumstances.majority_serves && std::ranges::none_of(kinds, [](const NodeKind* kind) {
          return kind->process().available == "all";
        });
    for (const auto& [key, flag] : node::kPromisedFlags) {
      weakest.*flag = std::ranges::all_of(
          kinds, [of = flag](const NodeKind* kind) { return kind->server().promises.*of; });
    }
    circumstances.draws_own_timeouts = std::ranges::all_of(kinds, draws_own_timeouts);
    circumstances.own_election_timeout = own_election_timeout_of(kinds) * scenario.time_scale;
    circumstances.members_may_change =
        first_configuration(scenario.cluster).voters.size() != scenario.cluster.nodes ||
        (is_led_by_tests(scenario) && offers(scenario, can::kMembers)) ||
        std::ranges::any_of(all_steps(scenario.steps), [](const Step* step) {
          return std::holds_alternative<MembersStep>(step->action) ||
                 std::holds_alternative<RecoverStep>(step->action);
        });
  }
  for (const NodeKind* kind : kinds) {
    const ExperimentResults& found = kind->server().experiments;
    std::ranges::copy(found.harmless, std::back_inserter(experiments.harmless));
    std::ranges::copy(found.undecided, std::back_inserter(experiments.undecided));
    experiments.leaves_syncs_to_other_runs = kinds.size() == 1 && found.leaves_syncs_to_other_runs;
  }
  if (scenario.promises == Scenario::HeldTo::all) return terms;
  const bool has_registers = !scenario.workload || scenario.workload->is_of_registers();
  for (const NodeKind* kind : kinds) {
    std::ranges::copy(kind->server().departs_from, std::back_inserter(weakest.departs_from));
    if (kind->server().reads_by_lease) weakest.departs_from.emplace_back(checks::kReadQuorum.id);
    if (!kind->server().promises_by_default && has_registers && !scenario.promises) continue;
    const node::Promises& own = kind->server().promises;
    weakest.fresh_reads &= own.fresh_reads;
    weakest.fresh_set_reads &= own.fresh_set_reads;
    weakest.fresh_fetches &= own.fresh_fetches;
    weakest.survives_power_loss &= own.survives_power_loss;
    weakest.survives_failover &= own.survives_failover;
    weakest.writes_once &= own.writes_once;
    weakest.isolation = std::max(weakest.isolation, own.isolation);
    weakest.events = std::max(weakest.events, own.events);
  }
  return terms;
}

}  // namespace scenario
