// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/resolve.h"

#include <fmt/format.h>

#include "node/hosts/binary/packets/network_namespace.h"
#include "orchestrator/engine/kinds/surveyed_kind.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/supervisor/supervisor.h"

namespace engine {
namespace {

std::string why_not_scheduled(const scenario::Scenario& scenario) {
  const auto is_scheduled = [](const scenario::NodeKind* kind) {
    return scenario::is_scheduled(*kind);
  };
  if (!std::ranges::all_of(scenario::kinds_of(scenario), is_scheduled))
    return "the simulator cannot mix unmodified programs with kinds that take their time from "
           "squall";
  const std::string& why = supervisor::why_no_own_clock();
  return why.empty() ? why : why + ". So it cannot run in virtual time here: leave out --simulate";
}

std::string why_no_private_dirs(const scenario::NodeKind& kind) {
  const std::vector<std::string>& dirs = kind.server().spec.private_dirs;
  if (!dirs.empty() && !node::can_move_paths())
    return "`private_dirs` needs a root of the node's own, which a chroot does not allow";
  if (std::ranges::count(dirs, kind.folder) == 0) return {};
  return fmt::format("`private_dirs` would hide {}, the folder of the kind: use a subfolder",
                     kind.folder);
}

}  // namespace

std::string why_not_here(const scenario::Scenario& scenario, bool simulate) {
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    std::string why = scenario::why_unavailable(*kind, simulate);
    if (why.empty() && kind->speaks.has_own_network) why = node::why_no_namespaces();
    if (why.empty()) why = why_no_private_dirs(*kind);
    if (why.empty() && simulate && scenario::is_scheduled(*kind)) why = why_not_scheduled(scenario);
    if (why.empty() && simulate && scenario::disk_needs_of(scenario).changes)
      why = why_no_disk_faults(*kind, true);
    if (!why.empty()) return why;
  }
  return {};
}

std::string why_no_disk_faults(const scenario::NodeKind& kind, bool simulate) {
  if (!simulate) return supervisor::why_no_supervisor();
  return kind.program().lockstep
             ? "the files of a program in lockstep meet disk faults only on processes"
             : "";
}

bool reproduces(const scenario::Scenario& scenario, bool simulate) {
  const auto is_program = [](const scenario::NodeKind* kind) { return kind->has_own_processes(); };
  return simulate && std::ranges::none_of(scenario::kinds_of(scenario), is_program);
}

std::string setting_text(const std::string& system, bool simulate) {
  return fmt::format("{}{}{}", simulate ? "simulated" : "on processes", system.empty() ? "" : ", ",
                     system);
}

ResolvedScenario resolve_kinds(scenario::Scenario scenario, bool simulate) {
  if (const auto date = simulate ? date_for_now(scenario) : std::nullopt)
    scenario.start_date = *date;
  scenario::Scenario scaled = scenario::in_real_time(scenario);
  ResolvedScenario resolved{std::move(scenario), std::move(scaled)};
  const scenario::Scenario& written = resolved.written;
  resolved.why_not_here = why_not_here(written, simulate);
  if (!resolved.why_not_here.empty()) return resolved;
  prepare_kinds(written);
  squall::Result<scenario::Scenario> surveyed =
      with_surveyed_kinds(std::move(resolved.scaled), simulate);
  if (!surveyed) resolved.why_not_here = surveyed.error();
  resolved.scaled = surveyed ? *std::move(surveyed) : written;
  resolved.system = system_of(written);
  resolved.provenance = provenance_of(written, simulate);
  resolved.is_reproducible = reproduces(written, simulate);
  resolved.has_scheduled_kind = scenario::has_scheduled_kind(written);
  return resolved;
}

}  // namespace engine
