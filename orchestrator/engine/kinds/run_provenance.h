// SPDX-License-Identifier: Apache-2.0
// Finds out what a run depends on besides its scenario, and tells the user what may surprise them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "orchestrator/evidence/provenance.h"
#include "orchestrator/scenario/scenario.h"

namespace commands {

// Says on stderr which exported variables the scenario's kinds ignore, once for each kind. Call it
// before workers are forked: none of them then repeats this, hashes a program or asks for a
// version.
void prepare_kinds(const scenario::Scenario& scenario);

// "etcd 3.4.23". Empty if all nodes are squall's own.
std::string system_of(const scenario::Scenario& scenario);
// nullopt if all nodes are squall's own.
std::optional<evidence::Provenance> provenance_of(const scenario::Scenario& scenario,
                                                  bool simulate);

// Whether the command runs other scenario files too.
enum class Replayed : std::uint8_t { alone, among_others };

// If the scenario's file lies in the folder of a run, says on stderr what has changed since then.
// `commit` is that of this squall. If only paths have changed, and it is replayed alone, simulated
// nodes see the old paths from now on.
void compare_with_kept_run(const std::filesystem::path& file, const scenario::Scenario& scenario,
                           bool simulate, const std::string& commit,
                           Replayed replayed = Replayed::alone);

}  // namespace commands
