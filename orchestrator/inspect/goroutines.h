// SPDX-License-Identifier: Apache-2.0
// Reads the stacks of goroutines from the memory of a process. Delve would need debug information,
// which distributions strip, and the dump on SIGQUIT ends the process.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "orchestrator/inspect/go_binary.h"

namespace inspect {

struct ThreadPosition {
  std::uint64_t sp = 0;
  std::uint64_t pc = 0;
};

// A paragraph for each different stack; empty if the runtime has none yet. The process must not
// run. `threads` tell where its running goroutines are.
std::string goroutine_stacks(pid_t process, const GoBinary& binary,
                             const std::vector<ThreadPosition>& threads);

}  // namespace inspect
