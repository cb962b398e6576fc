// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/fixed_settings.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/expand.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/search/grammar/refusals.h"

namespace search {
namespace {

constexpr int kLineOfOverrides = 1 << 30;  // beyond any file
// The ratios of the default timers.
constexpr int kHeartbeatsInShortest = 3;
constexpr int kShortestInLongest = 2;

Tree duration_scalar(Duration time) {
  return scalar(scenario::duration_text(std::chrono::ceil<std::chrono::milliseconds>(time)));
}

const Tree& part_of(const Tree& map, std::string_view key) {
  static const Tree kNone{.kind = Tree::Kind::map};
  const Tree* part = map.find(key);
  return part != nullptr ? *part : kNone;
}

// `end` is "min" or "max". Nothing for a template.
std::optional<Duration> timeout_in(const Tree& cluster, std::string_view end) {
  const Tree& timeout = part_of(cluster, "election_timeout");
  return duration_from(is_map(timeout) ? text_at(timeout, end) : timeout.text);
}

void refuse_keys_of_soak(const Tree& overridden) {
  for (const char* key : {"version", "name", "description", "seed", "steps"}) {
    if (overridden.find(key) != nullptr)
      throw GrammarError({}, fmt::format("--set: a soak makes its own '{}'", key));
  }
  if (part_of(overridden, "cluster").find("kind") != nullptr)
    throw GrammarError({}, "--set: a soak takes its kind from --kind");
}

}  // namespace

Grammar with_overrides(Grammar grammar, const std::vector<std::string>& overrides) {
  if (overrides.empty()) return grammar;
  scenario::Expansion given = scenario::expand({.kind = Tree::Kind::map}, "", overrides);
  if (!given.errors.empty()) throw GrammarError({}, "--set: " + given.errors.front().message);
  walk(given.root, [](Tree& tree) { tree.at = tree.key_at = {kLineOfOverrides, 1}; });
  grammar.overridden = {.kind = Tree::Kind::map};
  for (Tree& value : given.root.children) {
    const std::string key = value.key;
    const bool is_variable = grammar.let.find(key) != nullptr;
    if (is_variable) {
      walk(value, [](Tree& tree) { tree.at = tree.key_at = {}; });
      put(entry(grammar.own, "let"), key, value);
    }
    put(is_variable ? grammar.let : grammar.overridden, key, std::move(value));
  }
  refuse_keys_of_soak(grammar.overridden);
  return grammar;
}

std::vector<std::string> stated_paths(const Grammar& grammar) {
  std::vector<std::string> paths;
  if (!grammar.is_built_in && grammar.settings.find("thresholds") != nullptr)
    paths.emplace_back("thresholds");
  for (const Tree& part : grammar.overridden.children) {
    if (part.kind != Tree::Kind::map) paths.push_back(part.key);
    for (const Tree& value : part.children)
      paths.push_back(part.key + '.' + value.key);
  }
  return paths;
}

bool is_about_override(const scenario::Error& error) {
  return error.at.line == kLineOfOverrides;
}

scenario::Errors conflicts_in(const Tree& root) {
  scenario::Errors errors = errors_in_settings(root);
  std::erase_if(errors,
                [](const auto& one) { return one.is_about_kind && !is_about_override(one); });
  return errors;
}

FixedSettings::FixedSettings(const Grammar& grammar, const std::string& kind) : grammar_(grammar) {
  lay_over(cluster_, part_of(part_of(grammar.own, "scenario"), "cluster"));
  lay_over(cluster_, part_of(grammar.overridden, "cluster"));
  drop(cluster_, "kind");
  lay_over(workload_, part_of(part_of(grammar.own, "scenario"), "workload"));
  lay_over(workload_, part_of(grammar.overridden, "workload"));
  shortest_ = timeout_in(cluster_, "min");
  longest_ = timeout_in(cluster_, "max");
  heartbeat_ = duration_from(text_at(cluster_, "heartbeat_interval"));
  const bool draws_timeout = has("election_timeout") && !shortest_ && !longest_;
  if (draws_timeout || (!has("election_timeout") && !heartbeat_)) return;
  const std::string name =
      kind.empty() ? text_at(part_of(grammar.settings, "cluster"), "kind") : kind;
  const auto found = scenario::find_kind(name.empty() ? "squall-node" : name);
  const auto* read = std::get_if<scenario::NodeKind>(&found);
  if (read == nullptr || !scenario::has(*read, scenario::can::kElectionTimeout)) return;
  // A slower kind has fixed times of its own, for which the motifs must wait.
  const unsigned time_scale = read->time_scale.value_or(1);
  const Duration usual = scenario::kUsualElectionTimeout * time_scale;
  if (!has("election_timeout"))
    shortest_ = std::max(kHeartbeatsInShortest * *heartbeat_, usual / kShortestInLongest);
  if (!shortest_) shortest_ = *longest_ / kShortestInLongest;
  if (!longest_) longest_ = kShortestInLongest * *shortest_;
  unit_ = time_scale > 1 ? std::max(*longest_, usual) : *longest_;
}

void FixedSettings::fit(Tree& root) const {
  Tree& cluster = entry(root, "cluster");
  for (const char* of_some_nodes : {"voters", "learners"}) {
    if (has("nodes") && !has(of_some_nodes)) drop(cluster, of_some_nodes);
  }
  if (!cluster_.children.empty() && !has("node_settings")) drop(cluster, "node_settings");
  if (unit_) fit_timers(root);
  lay_over(root, grammar_.overridden);
}

void FixedSettings::fit_timers(Tree& root) const {
  Tree& cluster = entry(root, "cluster");
  Tree timeout{.kind = Tree::Kind::map};
  put(timeout, "min", duration_scalar(shortest_.value()));
  put(timeout, "max", duration_scalar(longest_.value()));
  put(cluster, "election_timeout", std::move(timeout));
  const Duration slowest_heartbeat = shortest_.value() / kHeartbeatsInShortest;
  const Duration heartbeat = duration_from(text_at(cluster, "heartbeat_interval"))
                                 .value_or(raft::Settings{}.heartbeat_interval);
  if (!has("heartbeat_interval") && heartbeat > slowest_heartbeat)
    put(cluster, "heartbeat_interval", duration_scalar(slowest_heartbeat));
  // The recovery phase waits for a leader, and then for the others.
  const Duration to_finish =
      std::min<Duration>(2 * scenario::least_timeout(unit_.value()), std::chrono::hours(1));
  const bool has_own_finish = part_of(grammar_.own, "scenario").find("finish") != nullptr;
  if (!has_own_finish && duration_from(text_at(part_of(root, "finish"), "timeout")) < to_finish)
    put(entry(root, "finish"), "timeout", duration_scalar(to_finish));
  // The user's times are real ones.
  put(root, "scaled_by", scalar("1"));
}

bool FixedSettings::drop_conflicting_key(Tree& root) const {
  for (const Tree& drawn : part_of(root, "workload").children) {
    if (workload_.find(drawn.key) != nullptr) continue;
    Tree without = root;
    drop(entry(without, "workload"), drawn.key);
    if (!conflicts_in(without).empty()) continue;
    root = std::move(without);
    return true;
  }
  return false;
}

bool FixedSettings::is_changed_by(const Tree& steps) const {
  const bool is_inherited = grammar_.is_built_in || steps.key_at.line == 0;
  const auto is_fixed = [this](const Tree& setting) { return has(setting.key); };
  if (steps.key == "set") return is_inherited && std::ranges::any_of(steps.children, is_fixed);
  return std::ranges::any_of(steps.children,
                             [this](const Tree& one) { return is_changed_by(one); });
}

}  // namespace search
