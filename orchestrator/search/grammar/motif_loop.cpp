// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/motif_loop.h"

#include <algorithm>

namespace search {
namespace {

constexpr const char* kLoopName = "motifs until the length is reached";

Tree map_with(std::string_view key, Tree value) {
  Tree map{.kind = Tree::Kind::map};
  put(map, key, std::move(value));
  return map;
}

// A leak shows only in a process that lives for a while, and liveness is judged only without
// faults. The pauses grow with the length, which also bounds the number of faults that the checks
// must remember: on average, a run has at most kPauses pauses, and four motifs between two.
scenario::Step pause_of_faults(Duration length) {
  constexpr int kPauses = 500;
  constexpr double kPercent = 25;
  const Duration mean = std::chrono::ceil<std::chrono::milliseconds>(length / kPauses);
  scenario::BlockStep block;
  block.steps.emplace_back().action = scenario::RestartStep{};
  block.steps.emplace_back().action = scenario::SleepStep{mean / 2, 3 * mean / 2};
  scenario::Step step;
  step.action = std::move(block);
  step.chance = kPercent;
  return step;
}

}  // namespace

std::size_t motifs_in_loop(Duration length) {
  constexpr Duration::rep kMin = 8;
  constexpr Duration::rep kMax = 150;
  return static_cast<std::size_t>(std::clamp(length / std::chrono::seconds(1), kMin, kMax));
}

Tree loop_over(std::vector<Tree> motifs) {
  Tree choices{.kind = Tree::Kind::sequence};
  for (Tree& steps : motifs)
    choices.children.push_back(map_with("serial", std::move(steps)));
  Tree round{.kind = Tree::Kind::sequence};
  round.children.push_back(map_with("choose", std::move(choices)));
  Tree loop = map_with("repeat", map_with("steps", std::move(round)));
  put(entry(loop, "repeat"), "duration", scalar("1ms"));
  put(loop, "name", free_text(kLoopName));
  return loop;
}

std::vector<Tree>* choices_of_loop(Tree& step) {
  if (text_at(step, "name") != kLoopName) return nullptr;
  return &entry(entry(entry(step, "repeat"), "steps").children.at(0), "choose").children;
}

void set_loop_length(scenario::Scenario& scenario, Duration length,
                     std::optional<Duration> interval) {
  const auto step = std::ranges::find(scenario.steps, kLoopName, &scenario::Step::name);
  if (step == scenario.steps.end()) return;  // the kind supports none of the motifs
  // The run multiplies each duration by the scenario's own time_scale.
  const Duration written =
      std::max<Duration>(length / scenario.time_scale, std::chrono::milliseconds(1));
  auto& loop = std::get<scenario::RepeatStep>(step->action);
  loop.duration = written;
  scenario.time_limit = written + std::min<Duration>(scenario.time_limit, std::chrono::hours(1));
  if (interval) {
    const Duration half = *interval / scenario.time_scale / 2;
    loop.steps.emplace_back().action = scenario::SleepStep{half, 3 * half};
    scenario.time_limit += 3 * half;
  } else if (is_long(length)) {
    loop.steps.push_back(pause_of_faults(written));
  }
}

void make_ordinary(Tree& root, bool keeps_workload) {
  std::erase_if(entry(root, "cluster").children, [](const Tree& one) { return one.key != "kind"; });
  if (!keeps_workload && root.find("workload")) entry(root, "workload").children.clear();
  drop(root, "deliver_stale");
}

bool changes_settings(const Tree& steps) {
  if (steps.key == "set") return steps.find("rate") == nullptr;
  return std::ranges::any_of(steps.children, changes_settings);
}

void bound_growth(Tree& root, bool is_built_in) {
  // The keys that a user's grammar inherits have no position in its file.
  const auto built_in_text = [is_built_in](const Tree& map, std::string_view key) {
    const Tree* value = map.find(key);
    return value != nullptr && (is_built_in || value->key_at.line == 0) ? value->text : "";
  };
  Tree& cluster = entry(root, "cluster");
  if (!built_in_text(cluster, "max_snapshot_bytes").empty()) drop(cluster, "max_snapshot_bytes");
  const bool has_no_snapshots =
      built_in_text(cluster, "snapshot_threshold") == "0" ||
      (built_in_text(cluster, "profile") == "figure2" && !cluster.find("snapshot_threshold"));
  if (has_no_snapshots) put(cluster, "snapshot_threshold", scalar("1000"));
  const bool has_kind = cluster.find("kind") != nullptr;
  // A server may keep every version of a value.
  walk(root, [&](Tree& tree) {
    if (has_kind && !built_in_text(tree, "value_size").empty()) drop(tree, "value_size");
  });
  if (!root.find("workload")) return;
  Tree& workload = entry(root, "workload");
  const std::string type = built_in_text(workload, "type");
  if (type == "list_append") put(workload, "type", scalar("append"));
  if (type == "unique_ids") put(workload, "type", scalar("counter"));
}

}  // namespace search
