// SPDX-License-Identifier: Apache-2.0
// What a kind's file stands for on this machine: its programs, and their version. The answers are
// cached until a file changes, and forked workers keep the cache of their parent.
#pragma once

#include <map>
#include <string>

#include "orchestrator/evidence/provenance.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/scenario.h"

namespace commands {

// The programs of the kind's commands and the files among their arguments, by the word that names
// them.
std::map<std::string, evidence::Provenance::File> files_of_kind(const scenario::NodeKind& kind);

// The first program that the setup or a step of the scenario runs and that is not installed; empty
// if there is none.
std::string missing_tool(const scenario::Scenario& scenario);

// The first number with a dot that `version_command` prints. Empty if the kind has no such command,
// or if that fails.
std::string version_of_kind(const scenario::NodeKind& kind);

}  // namespace commands
