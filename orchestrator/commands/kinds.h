// SPDX-License-Identifier: Apache-2.0
// The commands about other implementations of Raft.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/commands/check.h"

namespace commands {

// `squall kinds`: describes these kinds, or all shipped ones. With `verify` it simulates each kind
// twice with one seed, and returns kFail if the runs differ.
int kinds(std::vector<std::string> sources, bool verify, unsigned nodes, bool simulate);

// `squall check --as`: judges the trace in the file `options.run`. `mapping` is the name of a
// shipped mapping, or a file.
int check_trace(const std::string& mapping, const CheckOptions& options);

}  // namespace commands
