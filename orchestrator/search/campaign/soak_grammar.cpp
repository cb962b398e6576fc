// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_grammar.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/process_faults.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/search/campaign/trial.h"
#include "orchestrator/search/grammar/motif_loop.h"

namespace search {
namespace {

void check_fault_words(const Grammar& grammar, const std::vector<std::string>& faults) {
  const std::vector<std::string>& known = grammar.faults;
  for (const std::string& fault : faults) {
    if (std::find(known.begin(), known.end(), fault) != known.end()) continue;
    const std::string hint = scenario::did_you_mean(fault, {known.begin(), known.end()});
    throw GrammarError(
        {},
        fmt::format("no motif has the fault '{}'{}", fault,
                    hint.empty() ? fmt::format("; there are {}", fmt::join(known, ", ")) : hint));
  }
}

[[noreturn]] void refuse_unknown(std::string_view option, const std::string& word,
                                 const std::vector<std::string_view>& known) {
  const std::string hint = scenario::did_you_mean(word, known);
  throw GrammarError(
      {}, fmt::format("{}: '{}' is unknown{}", option, word,
                      hint.empty() ? fmt::format("; there are {}", fmt::join(known, ", ")) : hint));
}

// A fault that this grammar lacks is not an error, so that one command serves several kinds.
void check_left_out_faults(const Grammar& grammar, const Limits& limits) {
  if (limits.without.empty()) return;
  std::set<std::string_view> known(grammar.faults.begin(), grammar.faults.end());
  known.insert(default_grammar().faults.begin(), default_grammar().faults.end());
  for (const node::ProcessFault& fault : node::kProcessFaults)
    known.insert(fault.name);
  for (const std::string& fault : limits.without) {
    if (!known.contains(fault) && !scenario::traits_of_fault(fault))
      refuse_unknown("--without", fault, {known.begin(), known.end()});
    if (std::ranges::count(limits.faults, fault) > 0)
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
    if (std::ranges::count(workloads::names_with_registers(), workload) == 0)
      refuse_unknown("--workload", workload, workloads::names_with_registers());
    for (const scenario::NodeKind* kind : scenario::kinds_of(sample)) {
      if (workload == workloads::kRegisters ||
          std::ranges::count(kind->server().workloads, workload) > 0)
        continue;
      throw GrammarError({},
                         fmt::format("--workload: the kind {} does not list '{}' under 'workloads'",
                                     kind->name, workload));
    }
  }
  if (std::ranges::count(limits.workloads, workload_of(generate(grammar, {1}, limits))) == 0)
    throw GrammarError({}, "--workload: the grammar draws none of these workloads");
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
  const Grammar& fitting = built_in_grammar(kind->speaks.has_own_network ? "servers"
                                            : kind->has_clerks()         ? "services"
                                            : has_roles                  ? "programs"
                                                                         : "blackbox");
  const bool has_faults = std::ranges::all_of(limits.faults, [&](const std::string& fault) {
    return std::ranges::count(fitting.faults, fault) > 0;
  });
  return has_faults ? fitting : default_grammar();
}

}  // namespace

Grammar soak_grammar(const std::string& file, const Limits& limits) {
  const bool built_in = file.empty();
  if (std::error_code none; !built_in && !std::filesystem::exists(file, none) &&
                            std::holds_alternative<scenario::NodeKind>(scenario::find_kind(file)))
    throw GrammarError({}, fmt::format("that is a kind, not a grammar; write --kind {}", file));
  Grammar grammar = built_in ? grammar_for(limits)
                             : read_grammar(scenario::parse_yaml_file(file),
                                            std::filesystem::path(file).parent_path());
  if (!built_in) check_grammar(grammar, 4, limits.kind);
  check_fault_words(grammar, limits.faults);
  check_left_out_faults(grammar, limits);
  check_workloads(grammar, limits);
  check_upgrade(grammar, limits);
  if (!limits.faults.empty() && !draws_faults(grammar, limits))
    throw GrammarError({}, "none of these faults applies to this cluster");
  return grammar;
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
  if (limits.faults.empty() && std::ranges::count(grammar.faults, "corrupt_file") > 0)
    lines.emplace_back("A long run corrupts no files, since a node might then stay down for good.");
  std::string text;
  for (const std::string& line : lines)
    text += report::indented(line, 2);
  return text;
}

}  // namespace search
