// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/sweep_points.h"

#include <algorithm>
#include <cctype>
#include <deque>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace engine {
namespace {

// The names of log segments and temporary files change from run to run.
std::string without_numbers(std::string_view path) {
  const auto is_digit = [](char c) { return std::isdigit(static_cast<unsigned char>(c)) != 0; };
  std::string pattern;
  while (!path.empty()) {
    const std::string_view part =
        path.substr(0, std::max<std::size_t>(path.find_first_not_of("0123456789abcdef"), 1));
    const bool is_number = std::ranges::any_of(part, is_digit) &&
                           (part.size() >= 8 || std::ranges::all_of(part, is_digit));
    pattern += is_number ? std::string_view("*") : part;
    path.remove_prefix(part.size());
  }
  return pattern;
}

}  // namespace

void SweepPoints::on_fault(const evidence::FaultEvent& event) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail))
    knows_roles_ = (run->offers() & evidence::offer::kRoles) != 0;
  if (const auto* step = std::get_if<evidence::StepFired>(&event.detail))
    in_steps_ = std::cmp_less_equal(step->number, steps_);
  if (std::holds_alternative<evidence::Finishing>(event.detail)) in_steps_ = false;
  const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail);
  if (fault != nullptr && !fault->action.empty()) actions_[fault->id] = fault->action;
  if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail))
    actions_.erase(ended->id);
  const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail);
  if (disk != nullptr && in_steps_ && disk->report.effect == node::DiskEffect::called)
    calls_.push_back({event.at, disk->node, disk->report.call, disk->report.file,
                      actions_.empty() ? "" : actions_.rbegin()->second});
}

void SweepPoints::on_node(const evidence::NodeEvent& event) {
  std::map<raft::Time, bool>& leads = leads_[event.node];
  const bool now = event.role == raft::Role::leader;
  if (leads.empty() || leads.rbegin()->second != now) leads[event.at] = now;
}

std::string SweepPoints::role_at(const Call& call) const {
  const auto leads = leads_.find(call.node);
  if (!knows_roles_ || leads == leads_.end()) return "node";
  const auto later = leads->second.upper_bound(call.at);
  return later != leads->second.begin() && std::prev(later)->second ? "leader" : "follower";
}

std::vector<SweepPoint> SweepPoints::before_each_call() const {
  std::set<std::string> patterns;
  for (const Call& call : calls_)
    patterns.insert(without_numbers(call.file));
  std::map<std::tuple<raft::NodeId, node::DiskCall, std::string>, std::uint64_t> counts;
  std::vector<SweepPoint> points;
  for (const Call& call : calls_) {
    // The disk will count every call that a pattern matches.
    for (const std::string& pattern : patterns) {
      if (node::is_file_of(pattern, call.file)) ++counts[{call.node, call.call, pattern}];
    }
    const std::string file = without_numbers(call.file);
    points.push_back({{file, call.call, false, role_at(call), false, call.action},
                      call.node,
                      counts[{call.node, call.call, file}]});
  }
  return points;
}

std::vector<SweepPoint> SweepPoints::all() const {
  std::vector<SweepPoint> points;
  for (SweepPoint point : before_each_call()) {
    for (const bool after : {false, true}) {
      for (const bool all_nodes : {false, true}) {
        point.type.after = after;
        point.type.all_nodes = all_nodes;
        points.push_back(point);
      }
    }
  }
  std::ranges::stable_sort(points, {}, &SweepPoint::type);
  return points;
}

std::vector<SweepPoint> SweepPoints::sample() const {
  const std::vector<SweepPoint> points = all();
  std::vector<SweepPoint> chosen;
  for (auto first = points.begin(); first != points.end();) {
    const auto last = std::ranges::upper_bound(points, first->type, {}, &SweepPoint::type);
    chosen.push_back(first[(last - first) / 2]);
    first = last;
  }
  return chosen;
}

std::vector<DiskContext> SweepPoints::contexts() const {
  constexpr std::size_t kCallsInContext = 4;
  std::map<raft::NodeId, std::deque<std::string>> recent;
  std::vector<DiskContext> all;
  for (const SweepPoint& point : before_each_call()) {
    std::deque<std::string>& calls = recent[point.node];
    calls.push_back(fmt::format("{} {}", squall::json_value(point.type.call), point.type.file));
    if (calls.size() > kCallsInContext) calls.pop_front();
    all.push_back({fmt::to_string(fmt::join(calls, ", ")), point});
  }
  std::set<std::string> seen;
  std::vector<DiskContext> contexts;
  for (const DiskContext& one : all | std::views::reverse)
    if (seen.insert(one.calls).second) contexts.push_back(one);
  return contexts;
}

scenario::Scenario with_power_loss(scenario::Scenario scenario, const SweepPoint& point) {
  using Kind = scenario::BlockStep::Kind;
  const scenario::Target node{.kind = scenario::Target::Kind::nodes, .nodes = {point.node}};
  // The state after one call is that before the next, so these two differ in their losses.
  const node::Loses loses = point.type.after ? node::Loses::random : node::Loses::all;
  const scenario::KillFault loss{
      .target = point.type.all_nodes ? scenario::Target{} : node,
      .how = *node::process_fault("power_loss"),
      .power = {.loses = loses},
      .point = node::DiskPoint{point.type.after, point.type.call, point.type.file, point.nth},
      .by = node,
      .timeout = scenario.time_limit};
  // The power loss comes second, so that the other faults keep their numbers and their draws.
  std::vector<scenario::Step> rivals(2);
  rivals[0].action = scenario::BlockStep{Kind::serial, std::move(scenario.steps)};
  rivals[1].action = scenario::FaultStep{.fault = loss, .id = kSweepFault};
  scenario.steps.assign(1, {.action = scenario::BlockStep{Kind::race, std::move(rivals)}});
  scenario.finish.converge = true;
  scenario.thresholds = {};  // they were chosen for the whole scenario
  scenario.points.clear();   // so were these, and the power loss ends the steps
  return scenario;
}

std::string moment_text(const PointClass& type) {
  return fmt::format("{} {} {}{}", type.after ? "after" : "before", squall::json_value(type.call),
                     type.file, type.action.empty() ? "" : " in " + type.action);
}

}  // namespace engine
