// SPDX-License-Identifier: Apache-2.0
// Deterministic results for the syscalls that would differ from run to run: random bytes, and the
// state of the machine. A program sees random bytes from the seed, and an idle machine with one
// CPU.
#pragma once

#include <optional>

#include "orchestrator/supervisor/time/timed_call.h"
#include "raft/random.h"

namespace supervisor {

// Programs choose their syscalls by the kernel's version, so they see the oldest that squall
// allows.
inline constexpr const char* kVirtualKernelRelease = "5.19.0";
inline constexpr const char* kVirtualKernelBuild = "#1 SMP";

// For the calls of Handler::machine.
Answer serve_machine_call(const TimedCall& call, raft::Random& random);
// Nothing unless the call opens a file that shows the state of the machine.
std::optional<Answer> serve_machine_file(const TimedCall& call, raft::Random& random);
// Nothing unless the call reads /dev/random or /dev/urandom, which is `file`.
std::optional<Answer> serve_random_device(const TimedCall& call, const Handle& file,
                                          raft::Random& random);
// The kernel gives each new program 16 random bytes.
void seed_new_program(const Caller& caller, raft::Random& random);
// Keeps std::random_device from using rdseed. Call it for each syscall that precedes new code.
void hide_hardware_random(const TimedCall& call, std::span<const Mapping> mappings);

}  // namespace supervisor
