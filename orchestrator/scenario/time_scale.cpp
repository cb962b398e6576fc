// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/time_scale.h"

#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"

namespace scenario {
namespace {

// A kind that ignores `election_timeout` has its own, whatever the scenario assumes. The scenario
// is stretched until the two agree.
unsigned factor_for(const Scenario& scenario, unsigned time_scale) {
  const auto takes_timeout = [](const NodeKind* kind) { return has(*kind, can::kElectionTimeout); };
  if (time_scale == 1 || std::ranges::all_of(kinds_of(scenario), takes_timeout)) return time_scale;
  const Duration assumed = scenario.cluster.settings.raft.election_timeout_max;
  const Duration real = kUsualElectionTimeout * time_scale;
  return static_cast<unsigned>(
      std::min<Duration::rep>((real + assumed - Duration(1)) / assumed, kMaxTimeScale));
}

// A throttled link must carry as few operations in the stretched time.
void divide_bandwidths(std::vector<Step>& steps, unsigned factor) {
  for (Step& step : steps) {
    if (std::vector<Step>* inner = inner_steps(step)) divide_bandwidths(*inner, factor);
    auto* fault = std::get_if<FaultStep>(&step.action);
    auto* link = fault != nullptr ? std::get_if<LinkFault>(&fault->fault) : nullptr;
    if (auto* line = link != nullptr ? std::get_if<proxy::Bandwidth>(&link->effect) : nullptr)
      line->bytes_per_second = std::max<std::uint64_t>(line->bytes_per_second / factor, 1);
  }
}

}  // namespace

std::vector<const NodeKind*> kinds_of_unknown_time_scale(const Scenario& scenario) {
  std::vector<const NodeKind*> kinds = kinds_of(scenario);
  std::erase_if(kinds, [&](const NodeKind* kind) {
    return scenario.scaled_by || kind->time_scale || has(*kind, can::kElectionTimeout);
  });
  return kinds;
}

Scenario fitted_to_time_scale(const Scenario& scenario, unsigned time_scale) {
  if (scenario.scaled_by) return scenario;
  const unsigned factor = factor_for(scenario, time_scale);
  Scenario fitted = factor == 1 ? scenario : stretched(scenario, factor);
  divide_bandwidths(fitted.steps, factor);
  fitted.scaled_by = factor;
  return fitted;
}

Scenario fitted_to_stated_time_scale(Scenario scenario) {
  std::optional<unsigned> largest;
  for (const NodeKind* kind : kinds_of(scenario))
    largest = std::max(largest, kind->time_scale);
  if (largest) return fitted_to_time_scale(scenario, *largest);
  return scenario;
}

bool has_timers_of_its_kinds(const Scenario& scenario) {
  return std::ranges::all_of(kinds_of(scenario), [&scenario](const NodeKind* kind) {
    return has(*kind, can::kElectionTimeout) && kind->time_scale &&
           scenario.cluster.settings.raft.election_timeout_max >=
               kUsualElectionTimeout * *kind->time_scale;
  });
}

unsigned factor_of_limits(const Scenario& scenario) {
  return scenario.time_scale * scenario.scaled_by.value_or(1);
}

}  // namespace scenario
