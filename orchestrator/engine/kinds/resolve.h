// SPDX-License-Identifier: Apache-2.0
// What the kinds of a scenario are on this machine. A run asks once, before it starts.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/hosts/server/lifecycle/moved_paths.h"
#include "orchestrator/evidence/provenance.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/scenario.h"
#include "orchestrator/survey/surveyed_kind.h"
#include "proxy/wire/result.h"

namespace engine {

struct ResolvedScenario {
  scenario::Scenario written;  // as scenario.yaml stores it
  scenario::Scenario scaled;   // as the nodes and the interpreter run it
  std::string why_not_here{};  // if this is not empty, the rest is unknown
  std::string system{};
  std::optional<evidence::Provenance> provenance{};
  bool is_reproducible = false;
  bool has_scheduled_kind = false;
};

ResolvedScenario resolve_kinds(scenario::Scenario scenario, bool simulate, KindSurveys& surveys);

// Why the kinds of the scenario cannot run on this machine, or in the simulator; empty if they can.
std::string why_not_here(const scenario::Scenario& scenario, bool simulate);
// Whether a seed is sure to give the same run again. A program or server may not keep to that.
bool reproduces(const scenario::Scenario& scenario, bool simulate);
// Why no machine can simulate the scenario with its kinds; empty if one can.
std::string why_only_on_processes(const scenario::Scenario& scenario);
// Why disk faults cannot reach this kind on this machine, or in the simulator; empty if they can.
std::string why_no_disk_faults(const scenario::NodeKind& kind, bool simulate);
// Why clock faults and steering cannot reach this kind on this machine; empty if they can.
std::string why_no_clock_faults(const scenario::NodeKind& kind);
// Whether a step sets the clock or controls the timers of a node.
bool has_clock_fault(const scenario::Scenario& scenario);

// For a heading: "simulated, etcd 3.4.23".
std::string setting_text(const std::string& system, bool simulate);

// The programs of the kind's commands and the files among their arguments, by the word that names
// them.
std::map<std::string, evidence::Provenance::File> files_of_kind(const scenario::NodeKind& kind);
std::map<std::string, evidence::Provenance::File> files_of_tests(
    const scenario::Scenario& scenario);

// The first program that the setup or a step of the scenario runs and that is not installed; empty
// if there is none.
std::string missing_tool(const scenario::Scenario& scenario);

// The listed packages that are absent, if `version_command` fails too. That shows a missing server
// whose program is an interpreter, such as java.
std::vector<std::string> missing_server_packages(const scenario::NodeKind& kind);

// The first number with a dot that `version_command` prints. Empty if the kind has no such command,
// or if that fails.
std::string version_of_kind(const scenario::NodeKind& kind);

// Returns its stdout. It inherits squall's stderr, so that the user sees the compiler's own
// messages.
squall::Result<std::string> run_kind_build(const std::vector<std::string>& command);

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

// The date that `start_date: now` stands for in this scenario; nothing if it has another or none.
// It is the start of this command, so that all its runs agree.
std::optional<std::string> date_for_now(const scenario::Scenario& scenario);

// A sentence that names `start_date`, if a server of the simulated run in `folder` has complained
// about a certificate. Otherwise it is empty.
std::string certificate_hint(const scenario::Scenario& scenario,
                             const std::filesystem::path& folder);

// The folders of unchanged kinds, the unchanged files and the folders of programs that were
// elsewhere in the kept run.
node::MovedPaths paths_moved_since(const evidence::Provenance& kept,
                                   const evidence::Provenance& now);

// With each path as the nodes see it.
evidence::Provenance as_seen_by_nodes(evidence::Provenance provenance,
                                      const node::MovedPaths& moved);

}  // namespace engine
