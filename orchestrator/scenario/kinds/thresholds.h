// SPDX-License-Identifier: Apache-2.0
// The flags and variables of a server that a soak may change, each with the values to try. A choice
// is a word after the colon of the kind, so a scenario needs no other key for it.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "raft/random.h"

namespace scenario {

// Precondition: the kind's `environment` has been read.
void threshold_field(Form& f, ServerKind& kind);
// Replaces {NAME} in the files and in the commands of the processes by the value of that variable.
void fill_thresholds(NodeKind& kind);

// Words NAME=VALUE for some of the thresholds that this version of the server has, and that the
// kind's source does not set already. `version` is empty if it is unknown.
NodeKind::Words draw_thresholds(const NodeKind& kind, raft::Random& random,
                                const std::string& version = {});
// The source of a kind without the word that gives this threshold one of its listed values.
std::string source_without_threshold(const NodeKind& kind, const std::string& name);

}  // namespace scenario
