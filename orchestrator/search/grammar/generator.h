// SPDX-License-Identifier: Apache-2.0
// Draws the scenarios of `squall soak` from a grammar. Equal arguments give an equal scenario.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/scenario/test_keys.h"
#include "orchestrator/search/grammar/downtimes.h"
#include "orchestrator/search/grammar/grammar.h"

namespace search {

// The user's wishes, which override the grammar. Empty fields leave the choice to it.
struct Limits {
  // These faults and no others; `membership` and `transfer` count as faults.
  std::vector<std::string> faults{};
  std::vector<unsigned> nodes{};     // one of these sizes; all nodes are voters
  std::optional<unsigned> rate{};    // operations per second
  std::optional<Duration> length{};  // the motifs repeat for so long: see motif_loop.h
  std::vector<std::string> checks{};
  std::string kind{};  // of the nodes; settings and steps that it refuses are left out
  std::optional<unsigned> time_scale{};  // of a kind that states none
  bool fails_over = false;               // as in Scenario
  bool spares_disks = false;             // the machine allows no disk faults
  std::vector<std::string> without{};    // no step has one of these faults
  std::vector<std::string> workloads{};  // one of these, named as in the workloads
  std::string start_date{};
  std::string upgrade_from{};  // the binary with which the servers begin
  scenario::TestOptions tests{};
  // With it and `length`, one plain fault comes at a time, in place of the grammar's motifs.
  std::optional<Duration> fault_interval{};
  std::optional<unsigned> max_down{};  // the nodes that one of those faults may end or pause
  std::optional<DowntimeRange> down_for{};  // of the nodes that it ends
};

// The seeds that made a scenario. The first draws it, each further one varies its list of motifs,
// and the last is the seed of the run. Never empty.
using Lineage = std::vector<std::uint64_t>;

// Throws GrammarError if the scenario is invalid, or if no motif is within the limits.
scenario::Scenario generate(const Grammar& grammar, const Lineage& lineage,
                            const Limits& limits = {});

// From the default grammar.
scenario::Scenario generate_scenario(std::uint64_t seed);

// Draws each motif `times` times, for `kind` if that is not empty. Throws GrammarError for the
// first invalid scenario.
void check_grammar(Grammar grammar, unsigned times, const std::string& kind = {});

// The first mistake of a grammar's file; nullopt if many draws show none.
std::optional<scenario::Error> mistake_in(const scenario::Document& grammar,
                                          const std::string& file);

// Whether the fault, or else any, remains in a sample of scenarios, within the limits and on their
// kind.
bool draws_faults(const Grammar& grammar, const Limits& limits, const std::string& fault = {});

}  // namespace search
