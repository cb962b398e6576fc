// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/partition_phases.h"

#include <algorithm>
#include <utility>

namespace run {
namespace {

FaultStarted started(const scenario::FaultStep& step, const std::string& id, const Cut& cut,
                     std::size_t swizzle_phase = 0) {
  const auto* partition = std::get_if<scenario::PartitionFault>(&step.fault);
  proxy::Fault effect = partition ? partition->effect : proxy::Partition{};
  const auto* swizzling = std::get_if<scenario::SwizzleFault>(&step.fault);
  if (swizzling && swizzling->clog) effect = proxy::Hold{};
  FaultStarted fault{id, std::string(squall::name_of(effect)), cut.nodes,
                     proxy::Rule{id, {.links = cut.links}, effect}, step.may_not_match};
  fault.swizzle_phase = swizzle_phase;
  return fault;
}

Cut draw(const scenario::PartitionFault& fault, const std::vector<Nodes>& targets,
         RunContext& context) {
  const ClusterView& view = context.view();
  return cut_of(fault, targets, {view.size(), view.configuration().voters, view.leading()},
                context.random());
}

// The nodes that a partition isolates by its own words. For all other partitions the view finds
// out which nodes are outside the majority.
Nodes isolated_by(const scenario::PartitionFault& fault, const Cut& cut) {
  return fault.isolate ? cut.nodes : Nodes{};
}

// After each interval resolves the targets and draws the shape anew. If a target has no nodes, such
// as `leader` while there is none, the links stay as they are.
void draw_again_later(const scenario::FaultStep& step, const std::string& id, int number,
                      RunContext& context) {
  const auto& fault = std::get<scenario::PartitionFault>(step.fault);
  if (!fault.interval) return;
  context.faults().call_at(context.now() + *fault.interval, id, [&, id, number](RunContext& then) {
    std::vector<Nodes> targets;
    for (const scenario::Target* target : targets_of(fault))
      targets.push_back(then.resolve(*target, number));
    const bool all_found =
        std::ranges::none_of(targets, [](const Nodes& nodes) { return nodes.empty(); });
    const Cut cut = all_found ? draw(fault, targets, then) : Cut{};
    if (!cut.links.empty()) {
      then.faults().go_on(started(step, id, cut), isolated_by(fault, cut));
      then.remember(step.id, cut.nodes);
    }
    draw_again_later(step, id, number, then);
  });
}

Cut cut_off(const Nodes& nodes, const RunContext& context) {
  return {cut_around(nodes, context.view().size(), scenario::PartitionFault::Direction::both),
          nodes};
}

// Phase `next` of the swizzle begins after its interval. The last phase cuts no node off and ends
// the fault.
void go_on_later(const scenario::FaultStep& step, const std::string& id, std::vector<Nodes> phases,
                 std::size_t next, RunContext& context) {
  const raft::Time at = context.now() + std::get<scenario::SwizzleFault>(step.fault).interval;
  context.faults().call_at(at, id, [&step, id, phases = std::move(phases), next](RunContext& then) {
    const Nodes& nodes = phases[next];
    if (nodes.empty()) {
      then.faults().heal(id);
      return;
    }
    then.faults().go_on(started(step, id, cut_off(nodes, then), next + 1), nodes);
    go_on_later(step, id, phases, next + 1, then);
  });
}

// Without a target, a random number of random members.
Nodes to_swizzle(const std::vector<Nodes>& targets, RunContext& context) {
  if (!targets.empty()) return targets.front();
  const Nodes members = context.view().configuration().members();
  Nodes nodes = drawn(members, 1 + context.random().below(members.size()), context.random());
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

}  // namespace

std::optional<Nodes> start_partition(const scenario::FaultStep& step, const std::string& id,
                                     const std::vector<Nodes>& targets, int number,
                                     RunContext& context) {
  if (const auto* fault = std::get_if<scenario::PartitionFault>(&step.fault)) {
    const Cut cut = draw(*fault, targets, context);
    if (cut.links.empty()) return std::nullopt;
    context.faults().begin(started(step, id, cut), isolated_by(*fault, cut), step.duration);
    draw_again_later(step, id, number, context);
    return cut.nodes;
  }
  const Nodes nodes = to_swizzle(targets, context);
  std::vector<Nodes> phases = swizzle(nodes, context.random());
  const Cut first = cut_off(phases.front(), context);
  if (first.links.empty()) return std::nullopt;
  context.faults().begin(started(step, id, first, 1), phases.front(), step.duration);
  go_on_later(step, id, std::move(phases), 1, context);
  return nodes;
}

}  // namespace run
