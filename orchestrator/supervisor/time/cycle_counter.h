// SPDX-License-Identifier: Apache-2.0
// Makes the CPU's cycle counter follow the node's clock. Trapping its instructions would need a
// tracer for the whole life of each thread. So each is overwritten with a jump to code that reads
// the ClockPage.
#pragma once

#include <functional>
#include <span>

#include "orchestrator/supervisor/time/clock_page.h"
#include "orchestrator/supervisor/tracee.h"
#include "orchestrator/supervisor/unmodelled.h"

namespace supervisor {

// In virtual time the counter ticks once per nanosecond.
inline constexpr int kVirtualCpuMegahertz = 1000;

// For the files that the caller's process has mapped since the last call. None of their code may
// be running. It calls `stop` if it needs the caller as a tracee; null leaves the code as it is.
// Throws PatchRefused and Unreachable.
void replace_counter_reads(const Caller& caller, std::span<const Mapping> mappings, ClockUse use,
                           Unmodelled& unmodelled, const std::function<Tracee*()>& stop);

}  // namespace supervisor
