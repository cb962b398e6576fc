// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/late_steps.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/run/conditions/measurements.h"
#include "orchestrator/run/conditions/watched.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace run {
namespace {

using scenario::Scenario;

// A player's run counts errors in any case.
bool measures_times(const Scenario& one) {
  return has_condition<scenario::LatencyCondition, scenario::GapCondition>(one) ||
         (one.tests && has_condition<scenario::ErrorsCondition>(one));
}

bool watches_more(const Scenario& late, const Scenario& running) {
  const node::Watch needed = watched_by(late).value_or(node::Watch{});
  const node::Watch given = watched_by(running).value_or(node::Watch{});
  const auto is_new = [&](const std::string& event) {
    return !std::ranges::contains(given.events, event);
  };
  return (needed.progress && !given.progress) || std::ranges::any_of(needed.events, is_new) ||
         (scenario::disk_needs_of(late).reports && !scenario::disk_needs_of(running).reports);
}

bool has_new_kind(const Scenario& late, const Scenario& running) {
  const std::vector<const scenario::NodeKind*> known = scenario::kinds_of(running);
  return std::ranges::any_of(scenario::kinds_of(late), [&](const scenario::NodeKind* kind) {
    return !std::ranges::contains(known, kind->source, &scenario::NodeKind::source);
  });
}

}  // namespace

std::string why_too_late(const Scenario& running, const std::vector<scenario::Step>& steps) {
  Scenario late = running;
  late.steps = steps;
  const auto is_new = [&](const auto& has) { return has(late) && !has(running); };
  const node::Circumstances needed = scenario::terms_of(late).circumstances;
  const node::Circumstances given = scenario::terms_of(running).circumstances;
  const std::pair<bool, const char*> needs[] = {
      {std::ranges::any_of(steps, scenario::runs_while_starting), "`while_starting`"},
      {watches_more(late, running) ||
           (is_new(measures_times) && !scenario::is_led_by_tests(running)),
       "such a condition on events or times"},
      {is_new(scenario::has_dynamic_addresses), "faults of names and addresses"},
      {needed.addresses_are_reused && !given.addresses_are_reused, "a swap of addresses"},
      {is_new([](const Scenario& one) { return scenario::disk_needs_of(one).reads; }),
       "reads of the disk that fail"},
      {has_new_kind(late, running), "a change of the kind"},
      {!needed.survives_recovery && given.survives_recovery, "a recovery that may lose writes"},
      {needed.members_may_change && !given.members_may_change, "a change of the members"},
      {is_new(scenario::is_steered_by_wire), "steps that follow Raft on the wire"}};
  for (const auto& [is_lacking, what] : needs) {
    if (is_lacking)
      return fmt::format("only a scenario file can have {}, because the run must prepare for it",
                         what);
  }
  return {};
}

}  // namespace run
