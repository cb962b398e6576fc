// SPDX-License-Identifier: Apache-2.0
// A program reads the time without a system call, through the vDSO: a small library that the kernel
// maps into each process, a static one too. The supervisor overwrites the functions of that copy,
// so that they read the node's ClockPage.
#pragma once

#include <cstdint>

#include "orchestrator/supervisor/process_code.h"
#include "orchestrator/supervisor/time/clock_page.h"

namespace cluster::supervision {

// The first argument of Syscall::from_vdso.
enum class VdsoRequest : std::uint8_t {
  page,   // the result is a descriptor of the ClockPage
  yield,  // the thread has read the clock until the end of its turn
};

// Call it before a new program has read the time. In virtual time it also replaces Go's use of
// rdtsc. Returns false if the process has been patched since its last exec.
// Throws PatchRefused and Unreachable.
bool patch_vdso(const Caller& caller, ClockUse use);

// From the auxiliary vector of the process; 0 if it has no such entry.
std::uint64_t auxiliary_value(const Caller& caller, std::uint64_t type);

}  // namespace cluster::supervision
