// SPDX-License-Identifier: Apache-2.0
// The keys of a kind file for a program on stdin and stdout, and the command that builds it.
// docs/reference/kinds.md explains them.
#pragma once

#include <functional>
#include <string>

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "proxy/wire/result.h"

namespace scenario {

// A command of any kind: a list of words.
Value command_value(NodeKind::Words& field);

// Fills in {here}, the only placeholder of a command that runs outside the nodes.
std::string with_here(std::string word, const NodeKind& kind);

void program_fields(Form& f, ProgramKind& program);

// Runs a kind's `build`, and returns its stdout: keys that replace those of the kind's file.
using KindBuilder = std::function<squall::Result<std::string>(const NodeKind::Words& command)>;

// From now on, finding a kind builds it. A command that promises to execute nothing never calls
// this, and sees each kind as its file has it.
void build_kinds_with(KindBuilder builder);
// Whether that was called. Otherwise no command of a kind may run.
bool may_execute_kinds();

// The keys from the kind's build; empty if it has none, or if kinds are not built.
squall::Result<std::string> built_keys(const NodeKind& kind, const std::string& argument);

}  // namespace scenario
