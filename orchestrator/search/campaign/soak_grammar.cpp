// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_grammar.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/suggest.h"

namespace commands {
namespace {

void check_fault_words(const search::Grammar& grammar, const std::vector<std::string>& faults) {
  const std::vector<std::string>& known = grammar.faults;
  for (const std::string& fault : faults) {
    if (std::find(known.begin(), known.end(), fault) != known.end()) continue;
    const std::string hint = scenario::did_you_mean(fault, {known.begin(), known.end()});
    throw search::GrammarError(
        {},
        fmt::format("no motif has the fault '{}'{}", fault,
                    hint.empty() ? fmt::format("; there are {}", fmt::join(known, ", ")) : hint));
  }
}

// Most motifs of the default grammar wait for a leader, and many for events that only a kind with a
// log of squall's reports. It has more kinds of faults than the others, though.
const search::Grammar& grammar_for(const search::Limits& limits) {
  const auto found = scenario::find_kind(limits.kind.empty() ? "squall-node" : limits.kind);
  const auto* kind = std::get_if<scenario::NodeKind>(&found);
  if (kind == nullptr || kind->has_store()) return search::default_grammar();
  const bool has_roles = std::ranges::count(kind->evidence, "roles") > 0;
  const search::Grammar& fitting = search::built_in_grammar(kind->speaks.has_own_network ? "servers"
                                                            : has_roles ? "programs"
                                                                        : "blackbox");
  const bool has_faults = std::ranges::all_of(limits.faults, [&](const std::string& fault) {
    return std::ranges::count(fitting.faults, fault) > 0;
  });
  return has_faults ? fitting : search::default_grammar();
}

}  // namespace

search::Grammar soak_grammar(const std::string& file, const search::Limits& limits) {
  const bool built_in = file.empty();
  search::Grammar grammar =
      built_in ? grammar_for(limits) : search::read_grammar(scenario::parse_yaml_file(file));
  if (!built_in) search::check_grammar(grammar, 4);
  check_fault_words(grammar, limits.faults);
  if (!limits.faults.empty() && !search::draws_faults(grammar, limits))
    throw search::GrammarError({}, "none of these faults applies to this cluster");
  return grammar;
}

}  // namespace commands
