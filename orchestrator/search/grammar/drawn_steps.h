// SPDX-License-Identifier: Apache-2.0
// Questions about the steps that a grammar has drawn, and the edits that fit them into a scenario.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "orchestrator/search/grammar/tree.h"

namespace search {

bool is_disk_fault(const std::string& fault);
bool awaits_a_disk_call(const Tree& tree);
bool damages_files(const std::string& fault);
// The fault that this one consists of: a swizzle of partitions, a blackout of kills.
std::string_view basic_fault_of(std::string_view fault);
// Whether no step ends more than a minority, or one node. `few` has the targets that are so small.
bool ends_few(const Tree& tree, std::set<std::string>& few);
// The nodes of earlier kills are up again before the next one.
void restart_before_kills(Tree& list);
// Motifs overlap, so any step may find no leader or no quorum. That is no failure.
void allow_to_miss(Tree& tree);
bool changes_any_member(const Tree& tree);
// A burst must not exceed the rate that the user has asked for.
void limit_rate(Tree& step, unsigned max);
void use_posix_model(Tree& step);
// A grammar that extends a built-in one may take its workload away.
bool has_inherited_clients(const Tree& tree);
bool has_inherited_clock_fault(const Tree& tree);
bool is_inherited_early_strike(const Tree& step);
// Two uses of a motif must not share ids: in the third motif, `cut` becomes `cut_3`.
void number_ids(Tree& steps, std::size_t number);

}  // namespace search
