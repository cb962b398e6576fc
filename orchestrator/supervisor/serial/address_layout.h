// SPDX-License-Identifier: Apache-2.0
// Gives a program the same addresses on every kernel. Without ASLR they still depend on the size of
// the auxiliary vector and of the vDSO, and on which mappings the kernel aligns for huge pages.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "orchestrator/supervisor/tracee.h"

namespace supervisor {

// The kernel aligns no smaller mapping.
inline constexpr std::uint64_t kHugePageBytes = 2 << 20;

// `words` is an initial stack from argc on. Drops the entries of the auxiliary vector that Linux
// 5.19 lacks, and moves all before them up. Hides what cpu::visible_features() hides. Returns the
// number of words that this frees.
std::size_t trim_auxiliary_vector(std::span<std::uint64_t> words);

// The highest place for `size` bytes below the vDSO. `maps` is the text of /proc/PID/maps.
std::optional<std::uint64_t> highest_gap(const std::string& maps, std::uint64_t size);

// Performs the exec at which the tracee is held, and ends it. Throws Unreachable.
void exec_in_fixed_layout(Tracee& tracee, const seccomp_data& call);

// Where a call of mmap belongs. Nothing if the program has a say, or no kernel aligns it.
std::optional<std::uint64_t> fixed_address_for(const Caller& caller, const Arguments& arguments);
// Returns the result of that call. Throws Unreachable.
std::int64_t map_at(Tracee& tracee, const Arguments& arguments, std::uint64_t address);

}  // namespace supervisor
