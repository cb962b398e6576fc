// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/guided/draft.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/meaning.h"

namespace search {
namespace {

constexpr unsigned kFirstRounds = 4;

bool is_plain_sleep(const Tree& step) {
  return step.children.size() == 1 && duration_from(text_at(step, "sleep")).has_value();
}

Tree sleep_step(Duration time) {
  return tree_from(fmt::format("{{sleep: {}}}", scenario::duration_text(time)));
}

bool only_waits(Tree step) {
  const Tree* loop = step.find("repeat");
  return loop != nullptr && loop->find("until") != nullptr &&
         std::ranges::all_of(inner_steps_of(step)->children, is_plain_sleep);
}

// 2136ms becomes 2100ms.
Duration with_two_digits(Duration time) {
  std::int64_t unit = 1;
  while (time.count() / unit >= 100)
    unit *= 10;
  return Duration((time.count() + unit / 2) / unit * unit);
}

void round_durations(Tree& step) {
  walk(step, [](Tree& value) {
    const auto time = scenario::is_amount_key(value.key) ? duration_from(value.text) : std::nullopt;
    if (time && !number_from(value.text))
      value.text = scenario::duration_text(with_two_digits(*time));
  });
}

// False if nothing is left of the step.
bool prune_blocks(Tree& step) {
  Tree* inner = inner_steps_of(step);
  if (inner == nullptr) return true;
  std::vector<Tree> left;
  for (Tree& child : inner->children) {
    if (prune_blocks(child)) left.push_back(std::move(child));
  }
  inner->children = left;
  const bool is_bare_block =
      step.children.size() == 1 && (step.find("parallel") || step.find("serial"));
  if (is_bare_block && left.size() == 1) step = left.front();
  return !left.empty();
}

bool may_leave_a_node_down(const Tree& tree) {
  const auto traits = scenario::traits_of_fault(text_at(tree, "fault"));
  const bool stays_down = traits && (traits->may_end_process() || traits->touches_disk()) &&
                          tree.find("restart_after") == nullptr;
  return stays_down || std::ranges::any_of(tree.children, may_leave_a_node_down);
}

bool has_lasting_fault(const Tree& tree) {
  const auto traits = scenario::traits_of_fault(text_at(tree, "fault"));
  return (traits && traits->lasts()) || std::ranges::any_of(tree.children, has_lasting_fault);
}

}  // namespace

bool disturbs(const Tree& step) {
  for (const char* verb : {"fault", "run", "recover", "add", "remove", "transfer", "disconnect"}) {
    if (step.find(verb)) return true;
  }
  return std::ranges::any_of(step.children, disturbs);
}

bool refers_to(const Tree& tree, const std::string& id) {
  const bool defines = tree.key == "mark" || tree.key == "id" || tree.key == "as";
  return (!defines && (tree.text == id || tree.text.starts_with(id + '+'))) ||
         std::ranges::any_of(tree.children,
                             [&id](const Tree& child) { return refers_to(child, id); });
}

Tree Draft::tree() const {
  std::vector<Tree> trees;
  std::ranges::transform(steps, std::back_inserter(trees), &Step::tree);
  Tree whole = settings;
  put(whole, "steps", in_loop(trees, rounds));
  return whole;
}

std::vector<std::size_t> Draft::motifs() const {
  std::map<std::size_t, unsigned> suspicions;
  for (const Step& step : steps) {
    if (step.motif != kWarmUp) suspicions[step.motif] |= step.clue.suspicion;
  }
  std::vector<std::size_t> all;
  all.reserve(suspicions.size());
  for (const auto& [motif, suspicion] : suspicions)
    all.push_back(motif);
  std::ranges::sort(all, std::greater{},
                    [&](std::size_t one) { return std::pair(suspicions[one], one); });
  return all;
}

// A soak names the first step of each motif. A scenario without names is one motif.
Draft draft_of(const scenario::Scenario& failing, const Tree& tree, const Clues& clues) {
  Draft draft{tree, {}};
  drop(draft.settings, "steps");
  const bool has_names =
      std::ranges::any_of(failing.steps, [](const auto& step) { return !step.name.empty(); });
  std::size_t motif = has_names ? Draft::kWarmUp : 2;
  const std::vector<std::uint64_t>& offsets = clues.random_offsets;
  for (std::size_t i = 0; i < std::max<std::size_t>(clues.steps.size(), 1); ++i) {
    if (!failing.steps.at(i).name.empty()) motif = i + 2;
    Draft::Step& step = draft.steps.emplace_back(Draft::Step{tree.find("steps")->children.at(i)});
    if (i < clues.steps.size()) step.clue = clues.steps[i];
    step.motif = step.tree.find("while_starting") ? 1 : motif;
    if (i + 1 < offsets.size() && offsets[i + 1] != offsets[i])
      put(step.tree, "random_offset", scalar(std::to_string(offsets[i])));
  }
  // The clients start only after the cluster has.
  if (draft.steps.back().tree.find("while_starting") && failing.steps.size() > 1)
    drop(draft.settings, "workload");
  return draft;
}

Draft with_only(Draft draft, const std::vector<std::size_t>& motifs) {
  std::erase_if(draft.steps, [&motifs](const Draft::Step& step) {
    return step.motif != Draft::kWarmUp && !std::ranges::contains(motifs, step.motif);
  });
  return draft;
}

Draft in_plain_form(Draft draft) {
  constexpr Duration kShortestSleep{1000};
  for (Draft::Step& step : draft.steps) {
    if (only_waits(step.tree)) step.tree = sleep_step(std::max(step.clue.took, kShortestSleep));
  }
  tidy(draft);
  for (Draft::Step& step : draft.steps)
    round_durations(step.tree);
  return draft;
}

Draft repeated(Draft draft, const scenario::Scenario& failing) {
  const auto any_step = [&draft](bool (*holds)(const Tree&)) {
    return std::ranges::any_of(draft.steps, [holds](const Draft::Step& step) {
      return !step.tree.find("while_starting") && holds(step.tree);
    });
  };
  // With the same offset, each round would choose the same nodes.
  for (Draft::Step& step : draft.steps)
    drop(step.tree, "random_offset");
  const bool acts_while_starting =
      !draft.steps.empty() && draft.steps.front().tree.find("while_starting");
  if (!any_step(disturbs) && acts_while_starting) return draft;
  if (any_step(has_lasting_fault)) draft.steps.push_back({tree_from("{heal: all}")});
  if (any_step(may_leave_a_node_down)) draft.steps.push_back({tree_from("{restart: all}")});
  if (any_step(disturbs) && scenario::knows_leader(failing)) {
    const Duration patience =
        with_two_digits(std::max(failing.finish.timeout / 4, Duration{1'000'000}));
    draft.steps.push_back(
        {tree_from(fmt::format("{{wait_for: {{leader: stable, timeout: {}, may_fail: true}}}}",
                               scenario::duration_text(patience)))});
  }
  draft.rounds = kFirstRounds;
  return draft;
}

void tidy(Draft& draft) {
  const Tree whole = draft.tree();
  std::vector<Draft::Step> left;
  for (Draft::Step& step : draft.steps) {
    const std::string mark = text_at(step.tree, "mark");
    if (!prune_blocks(step.tree) || (!mark.empty() && !refers_to(whole, mark))) continue;
    if (left.empty() || !is_plain_sleep(left.back().tree) || !is_plain_sleep(step.tree)) {
      left.push_back(std::move(step));
      continue;
    }
    left.back().tree = sleep_step(duration_from(text_at(left.back().tree, "sleep")).value() +
                                  duration_from(text_at(step.tree, "sleep")).value());
  }
  draft.steps = std::move(left);
}

}  // namespace search
