// SPDX-License-Identifier: Apache-2.0
// A program reads the time without a system call, through the vDSO: a small library that the kernel
// maps into each process, a static one too. The supervisor overwrites the functions of that copy,
// so that they read the node's ClockPage.
#pragma once

#include <cstdint>
#include <optional>

#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/time/clock_page.h"

namespace supervisor {

// The first argument of Syscall::from_vdso.
enum class VdsoRequest : std::uint8_t {
  page,    // the result is a descriptor of the ClockPage
  yield,   // the thread has read the clock until the end of its turn
  parked,  // the supervisor has made a thread call this, which made no syscall of its own
};

enum class Runtime : std::uint8_t { other, go };

// Call it before a new program has read the time. In virtual time it also patches Go's runtime.
// Returns nothing if the process has been patched since its last exec. Throws PatchRefused and
// Unreachable.
std::optional<Runtime> patch_vdso(const Caller& caller, ClockUse use);

// The address of the function in a patched vDSO that reads the monotonic clock.
std::uint64_t clock_function_of(const Caller& caller);

// From the auxiliary vector of the process; 0 if it has no such entry.
std::uint64_t auxiliary_value(const Caller& caller, std::uint64_t type);

}  // namespace supervisor
