// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_grammar.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/search/campaign/trial.h"
#include "orchestrator/search/grammar/drawn_steps.h"
#include "orchestrator/search/grammar/fixed_settings.h"
#include "orchestrator/search/grammar/motif_loop.h"
#include "orchestrator/search/grammar/named_faults.h"

namespace search {
namespace {

[[noreturn]] void refuse_unknown(std::string_view option, const std::string& word,
                                 const std::vector<std::string_view>& known) {
  const std::string hint = scenario::did_you_mean(word, known);
  throw GrammarError(
      {}, fmt::format("{}: '{}' is unknown{}", option, word,
                      hint.empty() ? fmt::format("; there are {}", fmt::join(known, ", ")) : hint));
}

// A fault that this grammar lacks is not an error, so that one command serves several kinds.
void check_fault_words(std::string_view option, const std::vector<std::string>& faults) {
  std::vector<std::string_view> known;
  for (const Motif& plain : plain_faults().motifs)
    known.emplace_back(plain.name);
  std::ranges::sort(known);
  for (const std::string& fault : faults)
    if (plain_motif_of(fault) == nullptr) refuse_unknown(option, fault, known);
}

void check_left_out_faults(const Grammar& grammar, const Limits& limits) {
  if (limits.without.empty()) return;
  for (const std::string& fault : limits.without) {
    if (std::ranges::contains(limits.faults, fault))
      throw GrammarError({}, fmt::format("both --faults and --without name '{}'", fault));
  }
  Limits with_all = limits;
  with_all.without.clear();
  if (!draws_faults(grammar, limits) && draws_faults(grammar, with_all))
    throw GrammarError({}, "--without leaves no fault that applies to this cluster");
}

void check_workloads(const Grammar& grammar, const Limits& limits) {
  if (limits.workloads.empty()) return;
  Limits with_any = limits;
  with_any.workloads.clear();
  const scenario::Scenario sample = generate(grammar, {1}, with_any);
  for (const std::string& workload : limits.workloads) {
    if (!std::ranges::contains(workloads::names_with_registers(), workload))
      refuse_unknown("--workload", workload, workloads::names_with_registers());
    for (const scenario::NodeKind* kind : scenario::kinds_of(sample)) {
      if (workload == workloads::kRegisters ||
          std::ranges::contains(kind->server().workloads, workload))
        continue;
      throw GrammarError({},
                         fmt::format("--workload: the kind {} does not list '{}' under 'workloads'",
                                     kind->name, workload));
    }
  }
  if (!std::ranges::contains(limits.workloads, workload_of(generate(grammar, {1}, limits))))
    throw GrammarError({}, "--workload: the grammar draws none of these workloads");
}

// A soak must not pass as one of settings that its nodes never got.
void check_overrides(const Grammar& grammar, const Limits& limits) {
  if (grammar.overridden.children.empty()) return;
  const scenario::Scenario sample = generate(grammar, {1}, limits);
  const Tree* cluster = grammar.overridden.find("cluster");
  if (cluster == nullptr) return;
  if (cluster->find("nodes") && !limits.nodes.empty())
    throw GrammarError({}, "both --nodes and --set give the number of nodes");
  const scenario::NodeKind& kind = scenario::kind_of(sample.cluster.settings);
  for (const std::string& key : scenario::ignored_settings(sample)) {
    if (cluster->find(key) != nullptr)
      throw GrammarError({}, fmt::format("--set: the kind {} has no setting '{}'", kind.name, key));
  }
}

// A seed draws one of them, so a soak would otherwise stop only when it gets to that one.
void check_sizes(const Grammar& grammar, Limits limits) {
  for (const unsigned nodes : std::vector(limits.nodes)) {
    limits.nodes = {nodes};
    generate(grammar, {1}, limits);
  }
}

void check_upgrade(const Grammar& grammar, const Limits& limits) {
  if (limits.upgrade_from.empty()) return;
  const scenario::Scenario sample = generate(grammar, {1}, limits);
  const std::vector<const scenario::NodeKind*> kinds = scenario::kinds_of(sample);
  const auto hash_of_binary = [](const scenario::NodeKind* kind) {
    return engine::files_of_kind(*kind)[kind->command.front()].xxh64;
  };
  if (hash_of_binary(kinds.front()) != hash_of_binary(kinds.back())) return;
  throw GrammarError({}, grammar.upgrade.find("node")
                             ? "--upgrade-from names the binary that the kind has already"
                             : "--upgrade-from needs a grammar with the key 'upgrade', or with "
                               "'extends: servers'");
}

// Most motifs of the default grammar wait for a leader, and many for events that only a kind with a
// log of squall's reports. It has more kinds of faults than the others, though.
const Grammar& grammar_for(const Limits& limits) {
  const auto found = scenario::find_kind(limits.kind.empty() ? "squall-node" : limits.kind);
  const auto* kind = std::get_if<scenario::NodeKind>(&found);
  if (kind == nullptr || kind->has_store()) return default_grammar();
  const bool has_roles = has(*kind, scenario::can::kRoles);
  return built_in_grammar(kind->speaks.has_own_network ? "servers"
                          : kind->has_clerks()         ? "services"
                          : has_roles                  ? "programs"
                                                       : "blackbox");
}

// For a fault that a scenario may name for this cluster, but that would meet nothing; else empty.
std::string why_in_vain(const Limits& limits, const std::string& fault) {
  const bool needs_peers =
      fault == "partition" || fault == "swizzle" || fault == "transfer" || fault == "membership";
  if (needs_peers && !limits.nodes.empty() && std::ranges::max(limits.nodes) == 1)
    return "it needs two nodes";
  if (fault != "long_reordering" || limits.kind.empty()) return {};
  const auto found = scenario::find_kind(limits.kind);
  const auto* kind = std::get_if<scenario::NodeKind>(&found);
  return kind != nullptr && kind->speaks.has_own_network
             ? "it delays replies, and a server's packets are none; use `reorder`"
             : "";
}

std::string why_not_drawn(const Grammar& grammar, Limits limits, const std::string& fault) {
  if (limits.spares_disks && is_disk_fault(fault)) return "this soak draws no disk faults";
  if (std::ranges::contains(limits.without, fault)) return "this machine does not allow it";
  limits.without.clear();
  if (draws_faults(grammar, limits, fault)) return "it needs a fault that --without names";
  if (std::exchange(limits.max_down, {}) && draws_faults(grammar, limits, fault))
    return "it could take down more nodes than --max-down allows";
  Grammar bolder = grammar;
  bolder.majority_may_be_down = true;
  if (!grammar.majority_may_be_down && draws_faults(bolder, limits, fault))
    return fmt::format("the grammar '{}' keeps a majority up", grammar.name);
  return need_of_fault(fault);
}

}  // namespace

Grammar soak_grammar(const std::string& file, const Limits& limits,
                     const std::vector<std::string>& overrides) {
  const bool built_in = file.empty();
  if (std::error_code none; !built_in && !std::filesystem::exists(file, none) &&
                            std::holds_alternative<scenario::NodeKind>(scenario::find_kind(file)))
    throw GrammarError({}, fmt::format("that is a kind, not a grammar; write --kind {}", file));
  Grammar grammar = built_in ? grammar_for(limits)
                             : read_grammar(scenario::parse_yaml_file(file),
                                            std::filesystem::path(file).parent_path());
  if (!built_in) check_grammar(grammar, 4, limits.kind);
  check_fault_words("--faults", limits.faults);
  check_fault_words("--without", limits.without);
  grammar = with_overrides(std::move(grammar), overrides);
  check_overrides(grammar, limits);
  check_sizes(grammar, limits);
  check_left_out_faults(grammar, limits);
  check_workloads(grammar, limits);
  check_upgrade(grammar, limits);
  return grammar;
}

std::optional<scenario::Error> mistake_in_soak(const std::string& file,
                                               std::vector<std::string> overrides) {
  if (overrides.empty()) return mistake_in(scenario::parse_yaml_file(file), file);
  constexpr std::string_view kKind = "cluster.kind=";
  Limits limits;
  for (const std::string& one : overrides) {
    if (one.starts_with(kKind))
      limits.kind = scenario::parse_yaml(one.substr(kKind.size()), "--kind").root.text;
  }
  std::erase_if(overrides, [&](const std::string& one) { return one.starts_with(kKind); });
  try {
    generate(soak_grammar(file, limits, overrides), {1}, limits);
    return std::nullopt;
  } catch (const GrammarError& error) {
    return scenario::Error{file, std::max(error.at(), {1, 1}), error.what()};
  }
}

NamedFaults named_faults(const Grammar& grammar, const Limits& limits) {
  NamedFaults named;
  std::vector<std::string> reasons;
  for (const std::string& fault : limits.faults) {
    Limits alone = limits;
    alone.faults = {fault};
    if (!limits.fault_interval) alone.length.reset();
    alone.upgrade_from.clear();
    const std::string in_vain = why_in_vain(limits, fault);
    if (in_vain.empty() && draws_faults(grammar, alone, fault)) {
      named.drawn.push_back(fault);
      continue;
    }
    reasons.push_back(fmt::format(
        "{}: {}", fault, in_vain.empty() ? why_not_drawn(grammar, alone, fault) : in_vain));
    named.warnings.push_back("warning: --faults: this soak cannot inject " + reasons.back());
  }
  if (named.drawn.empty() && !limits.faults.empty()) {
    throw GrammarError({}, fmt::format("none of these faults applies to this cluster. {}",
                                       fmt::join(reasons, "; ")));
  }
  return named;
}

std::string long_run_text(const Grammar& grammar, const Limits& limits) {
  if (!is_long(limits.length)) return {};
  const scenario::Scenario sample = generate(grammar, {1}, limits);
  const bool is_chosen =
      !limits.workloads.empty() || (sample.workload && !sample.workload->is_of_registers());
  const scenario::NodeKind& kind = scenario::kind_of(sample.cluster.settings);
  std::vector<std::string> unbounded = is_chosen ? limits.workloads : kind.server().workloads;
  if (is_chosen && unbounded.empty()) unbounded = {workload_of(sample)};
  std::erase(unbounded, workloads::kRegisters);
  std::vector<std::string> lines;
  if (!unbounded.empty() && is_chosen) {
    lines.push_back(
        fmt::format("warning: with the workload {}, squall's memory grows with each "
                    "operation",
                    fmt::join(unbounded, " or ")));
  } else if (!unbounded.empty()) {
    lines.push_back(
        fmt::format("A long run leaves out the workloads {}: their checks keep the whole "
                    "history in memory. --workload selects one anyway.",
                    fmt::join(unbounded, ", ")));
  }
  if (limits.faults.empty() && std::ranges::contains(grammar.faults, "corrupt_file"))
    lines.emplace_back("A long run corrupts no files, since a node might then stay down for good.");
  std::string text;
  for (const std::string& line : lines)
    text += report::indented(line, 2);
  return text;
}

}  // namespace search
