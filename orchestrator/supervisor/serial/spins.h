// SPDX-License-Identifier: Apache-2.0
// Takes the turn away from a thread that runs without a syscall, usually because it spins until
// another thread acts.
#pragma once

#include <optional>

#include "orchestrator/supervisor/tracee.h"

namespace supervisor {

// The functions throw Unreachable.

struct Cycle {
  std::size_t length = 0;  // in instructions
  // Otherwise it also counts its rounds, so its state depends on how long it has spun.
  bool is_exact = false;
};

// Single-steps the thread, to find a cycle of states which only another thread can end. It leaves
// the thread in a state that depends on an exact cycle alone. So the moment at which squall has
// looked makes no difference to the run.
std::optional<Cycle> step_into_cycle(Tracee& tracee, const Filter& filter, std::size_t max_steps);

// Where a thread was, which has made no call of its own.
struct Parked {
  cpu::Registers registers{};
  std::string vector_registers{};
  std::optional<std::size_t> cycle{};  // the length of its spin, if it was in one
};

// Makes the thread call VdsoRequest::parked when it goes on. `last_call` is any that it has made
// before.
Parked park(Tracee& tracee, const seccomp_data& last_call, std::optional<std::size_t> cycle);
// For a thread that is held in that call.
void unpark(Tracee& tracee, const Parked& parked);

}  // namespace supervisor
