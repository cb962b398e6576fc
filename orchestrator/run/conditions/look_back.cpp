// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/look_back.h"

#include <algorithm>
#include <variant>

#include "orchestrator/run/run_context.h"

namespace run {
namespace {

// Nothing stands for the whole end, if it is absent or names its nodes.
std::vector<std::optional<raft::NodeId>> candidates_for(const std::optional<scenario::Target>& end,
                                                        const RunContext& context) {
  using Kind = scenario::Target::Kind;
  if (!end || end->kind == Kind::nodes || end->kind == Kind::clients) return {std::nullopt};
  return {context.view().all().begin(), context.view().all().end()};
}

}  // namespace

const scenario::Condition* condition_looking_back(std::span<const scenario::Step> steps) {
  const auto takes_no_time = [](const scenario::Step& step) {
    return !step.when && (std::holds_alternative<scenario::MarkStep>(step.action) ||
                          std::holds_alternative<scenario::ExpectStep>(step.action));
  };
  const scenario::Step& first = steps.front();
  const bool acts = !takes_no_time(first) &&
                    !std::holds_alternative<scenario::SleepStep>(first.action) &&
                    !std::holds_alternative<scenario::WaitForStep>(first.action);
  if (!acts) return nullptr;
  const auto next = std::find_if_not(steps.begin() + 1, steps.end(), takes_no_time);
  const auto* wait = next == steps.end() || next->when
                         ? nullptr
                         : std::get_if<scenario::WaitForStep>(&next->action);
  const bool looks_back =
      wait != nullptr && (std::holds_alternative<scenario::MessageCondition>(wait->condition) ||
                          std::holds_alternative<scenario::EventCondition>(wait->condition));
  return looks_back ? &wait->condition : nullptr;
}

void LookBack::begin(const scenario::Condition& condition, RunContext& context) {
  Watched& watched = watched_[&condition];
  watched.has_begun = true;
  if (const auto* event = std::get_if<scenario::EventCondition>(&condition)) {
    context.view().events().watch(*event);
    for (const raft::NodeId node : context.view().all())
      watched.events_before[node] = context.view().events().of(*event, node);
    return;
  }
  const scenario::LinkSelector& link = std::get<scenario::MessageCondition>(condition).link;
  for (const std::optional<raft::NodeId> src : candidates_for(link.src, context)) {
    for (const std::optional<raft::NodeId> dst : candidates_for(link.dst, context)) {
      if (src && src == dst) continue;
      std::vector<Nodes> ends;
      if (link.src) ends.push_back(src ? Nodes{*src} : context.peek(*link.src));
      if (link.dst) ends.push_back(dst ? Nodes{*dst} : context.peek(*link.dst));
      std::uint64_t& watch = watched.watches[{src, dst}];
      const std::uint64_t of_last_round = std::exchange(watch, context.new_id());
      context.command(proxy::Change{proxy::WatchLinks{watch, match_of(link, ends), of_last_round}});
    }
  }
}

void LookBack::apply(BoundCondition& bound) {
  const auto found = watched_.find(bound.condition);
  if (found == watched_.end() || !std::exchange(found->second.has_begun, false)) return;
  for (auto& [node, before] : bound.events_before)
    before = found->second.events_before[node];
  const auto* message = std::get_if<scenario::MessageCondition>(bound.condition);
  if (message == nullptr || bound.watches.empty()) return;
  const auto is_meant = [&bound](std::optional<raft::NodeId> node,
                                 const std::optional<scenario::Target>& end) {
    return !node || !end || contains(bound.nodes.at(&*end), *node);
  };
  for (const auto& [link, watch] : found->second.watches) {
    if (is_meant(link.first, message->link.src) && is_meant(link.second, message->link.dst))
      bound.watches.push_back(watch);
  }
}

}  // namespace run
