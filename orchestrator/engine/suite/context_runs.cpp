// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/context_runs.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/language.h"

namespace engine {
namespace {

bool marks_victim(const scenario::Step& step) {
  const auto* mark = std::get_if<scenario::MarkStep>(&step.action);
  return mark != nullptr && mark->id == "loses_power";
}

}  // namespace

bool is_disk_tour(const scenario::Scenario& scenario, const std::string& path) {
  return scenario.log_disk && std::ranges::any_of(scenario.steps, marks_victim) &&
         scenario::is_shipped(path);
}

std::size_t steps_of_tour(const scenario::Scenario& scenario) {
  const std::vector<const scenario::Step*> steps = scenario::all_steps(scenario.steps);
  const auto mark = std::ranges::find_if(steps, [](const auto* one) { return marks_victim(*one); });
  return static_cast<std::size_t>(mark - steps.begin());
}

scenario::Scenario tour_with_power_loss(scenario::Scenario tour, const SweepPoint& point) {
  const auto mark = std::ranges::find_if(tour.steps, marks_victim);
  std::vector<scenario::Step> afterwards(mark, tour.steps.end());
  tour.steps.erase(mark, tour.steps.end());
  const scenario::Target victim{.kind = scenario::Target::Kind::nodes, .nodes = {point.node}};
  std::get<scenario::MarkStep>(afterwards.front().action).nodes = victim;

  tour = with_power_loss(std::move(tour), point);
  // A joining node may have written nothing yet, so the power loss may find nothing to remove.
  const bool may_precede_writes =
      point.nth == 1 &&
      (point.type.call == node::DiskCall::create || point.type.call == node::DiskCall::sync_folder);
  scenario::Step& loss = scenario::inner_steps(tour.steps.front())->back();
  std::get<scenario::FaultStep>(loss.action).may_not_match = may_precede_writes;
  // On processes, a tour may take another course the second time.
  tour.steps.push_back({.action = scenario::ExpectStep{scenario::DownCondition{victim}}});
  tour.steps.back().is_premise = true;
  tour.steps.append_range(afterwards);
  tour.name = name_with_power_loss(tour.name, point);
  return tour;
}

std::string name_with_power_loss(const std::string& name, const SweepPoint& point) {
  return fmt::format("{}, {} before {} {} of {}", name, node::node_name(point.node),
                     squall::json_value(point.type.call), point.nth, point.type.file);
}

// The added runs are much alike, so they get only every third place while others are left.
std::optional<RunQueue::Run> RunQueue::at(std::uint64_t task) {
  constexpr std::size_t kPeriod = 3;
  while (given_.size() <= task) {
    const bool has_planned = planned_ == 0 || next_planned_ < planned_;
    if (!waiting_.empty() && (!has_planned || given_.size() % kPeriod == 0)) {
      given_.push_back(waiting_.front());
      waiting_.pop_front();
    } else if (has_planned) {
      given_.push_back({next_planned_++});
    } else {
      return std::nullopt;
    }
  }
  return given_[task];
}

std::size_t RunQueue::add(std::uint64_t tour, std::size_t variant,
                          const std::vector<DiskContext>& contexts) {
  const std::size_t before = waiting_.size();
  for (const DiskContext& context : contexts) {
    if (seen_.emplace(variant, context.calls).second) waiting_.push_back({tour, context.point});
  }
  return waiting_.size() - before;
}

}  // namespace engine
