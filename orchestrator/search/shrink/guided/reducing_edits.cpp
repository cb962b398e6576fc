// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <functional>
#include <numeric>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/search/shrink/guided/proposals.h"

namespace search {
namespace {

using StepFilter = std::function<bool(const Tree&)>;

// Each version of the step that lacks one of the steps inside it, with the text of that one.
std::vector<std::pair<std::string, Tree>> without_an_inner_step(Tree step,
                                                                const StepFilter& is_chosen) {
  std::vector<std::pair<std::string, Tree>> all;
  const Tree* inner = inner_steps_of(step);
  for (std::size_t i = 0; inner != nullptr && i < inner->children.size(); ++i) {
    Tree changed = step;
    std::vector<Tree>& children = inner_steps_of(changed)->children;
    for (auto& [name, child] : without_an_inner_step(inner->children[i], is_chosen)) {
      children[i] = std::move(child);
      all.emplace_back(name, changed);
    }
    children.erase(children.begin() + static_cast<std::ptrdiff_t>(i));
    if (!children.empty() && is_chosen(inner->children[i]))
      all.emplace_back(scenario::write_inline(inner->children[i]), changed);
  }
  return all;
}

Draft without_step(Draft draft, std::size_t place) {
  const std::string id = text_at(draft.steps[place].tree, "id");
  draft.steps.erase(draft.steps.begin() + static_cast<std::ptrdiff_t>(place));
  std::erase_if(draft.steps, [&id](const Draft::Step& step) {
    return !id.empty() && (text_at(step.tree, "heal") == id || text_at(step.tree, "release") == id);
  });
  return draft;
}

void add_removals(const Draft& draft, const StepFilter& is_chosen, std::vector<Edit>& edits) {
  std::vector<std::size_t> places(draft.steps.size());
  std::iota(places.rbegin(), places.rend(), 0);
  std::ranges::stable_sort(places, {},
                           [&](std::size_t place) { return draft.steps[place].clue.suspicion; });
  for (const std::size_t place : places) {
    const Draft::Step& step = draft.steps[place];
    if (is_chosen(step.tree))
      edits.push_back({fmt::format("{} of {}", scenario::write_inline(step.tree), step.motif),
                       without_step(draft, place)});
    for (auto& [name, smaller] : without_an_inner_step(step.tree, is_chosen)) {
      edits.push_back({fmt::format("{} of {}", name, step.motif), draft});
      edits.back().draft.steps[place].tree = std::move(smaller);
    }
  }
}

bool asks_or_awaits(const Tree& step) {
  const auto has = [&step](const char* verb) { return step.find(verb) != nullptr; };
  return std::ranges::any_of(std::array{"get", "put", "cas", "append", "wait_for"}, has);
}

void remove_inner_requests(Tree& step) {
  Tree* inner = inner_steps_of(step);
  if (inner == nullptr) return;
  std::erase_if(inner->children, asks_or_awaits);
  std::ranges::for_each(inner->children, remove_inner_requests);
}

// A motif's own requests aim at one bug. Another bug often needs only its faults.
Draft without_requests(Draft draft) {
  std::erase_if(draft.steps, [](const Draft::Step& step) {
    return step.motif != Draft::kWarmUp && asks_or_awaits(step.tree);
  });
  for (Draft::Step& step : draft.steps)
    remove_inner_requests(step.tree);
  return draft;
}

void add_threshold_removals(const Draft& draft, const scenario::NodeKind& kind,
                            std::vector<Edit>& edits) {
  std::vector<std::vector<std::string>> choices{{}};
  for (const auto& [name, values] : kind.server().thresholds) {
    choices.front().push_back(name);
    choices.push_back({name});
  }
  for (const std::vector<std::string>& names : choices) {
    if (names.empty()) continue;
    edits.push_back({fmt::format("{}", fmt::join(names, " ")), draft});
    drop_thresholds(edits.back().draft.settings, kind, names);
  }
}

}  // namespace

std::vector<Edit> edits_of_causes(const Draft& draft, const scenario::Scenario& scenario) {
  constexpr unsigned kFewNodes = 3;
  std::vector<Edit> edits;
  if (scenario.cluster.nodes > kFewNodes) {
    edits.push_back({"nodes", draft});
    put(entry(edits.back().draft.settings, "cluster"), "nodes", scalar(std::to_string(kFewNodes)));
  }
  const std::vector<std::size_t> motifs = draft.motifs();
  for (std::size_t i = motifs.size(); motifs.size() > 1 && i-- > 0;) {
    std::vector<std::size_t> others = motifs;
    std::erase(others, motifs[i]);
    edits.push_back({fmt::format("motif {}", motifs[i]), with_only(draft, others)});
  }
  Draft suspects = draft;
  const auto is_innocent = [](const Draft::Step& step) {
    return disturbs(step.tree) && step.clue.suspicion == 0;
  };
  if (std::erase_if(suspects.steps, is_innocent) > 1) edits.push_back({"innocent steps", suspects});
  add_removals(draft, disturbs, edits);
  return edits;
}

std::vector<Edit> edits_of_other_steps(const Draft& draft) {
  std::vector<Edit> edits{{"requests", without_requests(draft)}};
  add_removals(
      draft, [](const Tree& step) { return !disturbs(step) && !step.find("sleep"); }, edits);
  const std::size_t first_sleep = edits.size();
  add_removals(draft, [](const Tree& step) { return step.find("sleep") != nullptr; }, edits);
  for (std::size_t i = first_sleep; i < edits.size(); ++i)
    edits[i].chances = Edit::Chances::fewer;
  return edits;
}

std::vector<Edit> edits_of_settings(const Draft& draft, const scenario::Scenario& scenario) {
  std::vector<Edit> edits;
  const auto add = [&](const char* name) -> Draft& {
    return edits.emplace_back(Edit{name, draft}).draft;
  };
  // Without the workload, a loop that waits for it would time out even on a correct system.
  const auto awaits_clients = [](const Draft::Step& step) {
    const Tree* loop = step.tree.find("repeat");
    return loop != nullptr && loop->find("until") != nullptr;
  };
  if (std::ranges::none_of(draft.steps, awaits_clients)) drop(add("workload").settings, "workload");
  add("rounds").rounds = 1;
  edits.back().chances = Edit::Chances::fewer;
  add_threshold_removals(draft, scenario::kind_of(scenario.cluster.settings), edits);
  for (const char* key : {"through_proxy", "remote_drivers", "abandon", "deletes", "jumps",
                          "progress_requests", "slow_reads", "administration"}) {
    if (scenario.workload) drop(entry(add(key).settings, "workload"), key);
  }
  for (const char* key : {"snapshot_threshold", "pre_vote"})
    drop(entry(add(key).settings, "cluster"), key);
  for (std::size_t place = 0; place < draft.steps.size(); ++place) {
    const Tree& step = draft.steps[place].tree;
    if (!step.find("when")) continue;
    edits.push_back({"when " + scenario::write_inline(step), draft});
    drop(edits.back().draft.steps[place].tree, "when");
  }
  return edits;
}

}  // namespace search
