// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/resolve.h"

#include <algorithm>

#include <fmt/format.h>

#include "node/hosts/server/packets/network_namespace.h"
#include "orchestrator/cluster/scheduled/sandbox.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/supervisor.h"
#include "orchestrator/survey/surveyed_kind.h"

namespace engine {
namespace {

std::string why_not_scheduled(const scenario::Scenario& scenario) {
  const auto is_scheduled = [](const scenario::NodeKind* kind) {
    return scenario::is_scheduled(*kind);
  };
  if (std::ranges::all_of(scenario::kinds_of(scenario), is_scheduled)) return {};
  return "the simulator cannot mix unmodified programs with kinds that take their time from squall";
}

// All at once, so that the remedy for one does not lead to the next error.
node::MissingRequirements lacks_for(const scenario::Scenario& scenario, bool simulate) {
  const auto has_own_network = [](const scenario::NodeKind* kind) {
    return kind->speaks.has_own_network;
  };
  const bool is_unmodified = scenario::has_scheduled_kind(scenario);
  node::MissingRequirements lacks;
  const auto add = [&lacks](const node::MissingRequirements& more) { lacks.append_range(more); };
  if (std::ranges::any_of(scenario::kinds_of(scenario), has_own_network) ||
      (is_unmodified && simulate))
    add(node::namespace_lacks());
  if (is_unmodified && simulate && supervisor::cpu::is_supported()) add(cluster::sandbox_lacks());
  if (is_unmodified && (simulate || has_clock_fault(scenario))) {
    add(supervisor::own_clock_lacks());
  } else if (!simulate && scenario::disk_needs_of(scenario).changes) {
    add(supervisor::supervisor_lacks());
  }
  return lacks;
}

std::string why_no_host_names(const scenario::NodeKind& kind) {
  if (kind.server().spec.layout.hosts.empty() || node::can_move_paths()) return {};
  return "`hosts` needs an /etc/hosts of the node's own, which a chroot does not allow";
}

std::string why_no_private_dirs(const scenario::NodeKind& kind) {
  const std::vector<std::string>& dirs = kind.server().spec.private_dirs;
  if (!dirs.empty() && !node::can_move_paths())
    return "`private_dirs` needs a root of the node's own, which a chroot does not allow";
  if (!std::ranges::contains(dirs, kind.folder)) return {};
  return fmt::format("`private_dirs` would hide {}, the folder of the kind: use a subfolder",
                     kind.folder);
}

}  // namespace

std::string why_not_here(const scenario::Scenario& scenario, bool simulate) {
  std::string why;
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    if (why.empty()) why = scenario::why_unavailable(*kind, simulate);
    if (why.empty()) why = why_no_private_dirs(*kind);
    if (why.empty()) why = why_no_host_names(*kind);
    if (why.empty() && simulate && scenario::is_scheduled(*kind)) why = why_not_scheduled(scenario);
  }
  if (why.empty() && simulate) why = why_only_on_processes(scenario);
  const std::string lacks = node::explain_lacks(lacks_for(scenario, simulate));
  return why.empty() || lacks.empty() ? why + lacks : why + ". Also, " + lacks;
}

std::string why_only_on_processes(const scenario::Scenario& scenario) {
  if (!scenario::disk_needs_of(scenario).changes) return {};
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario))
    if (std::string why = why_no_disk_faults(*kind, true); !why.empty()) return why;
  return {};
}

std::string why_no_disk_faults(const scenario::NodeKind& kind, bool simulate) {
  if (!simulate) return supervisor::why_no_supervisor();
  return kind.program().lockstep
             ? "the files of a program in lockstep meet disk faults only on real processes"
             : "";
}

std::string why_no_clock_faults(const scenario::NodeKind& kind) {
  return scenario::is_scheduled(kind) ? node::explain_lacks(supervisor::own_clock_lacks()) : "";
}

bool has_clock_fault(const scenario::Scenario& scenario) {
  for (std::uint64_t number = 1; number <= scenario.cluster.nodes; ++number) {
    if (scenario::may_get_wrong_clock(scenario, raft::NodeId{number})) return true;
  }
  return false;
}

bool reproduces(const scenario::Scenario& scenario, bool simulate) {
  const auto is_program = [](const scenario::NodeKind* kind) { return kind->has_own_processes(); };
  return simulate && std::ranges::none_of(scenario::kinds_of(scenario), is_program);
}

std::string setting_text(const std::string& system, bool simulate) {
  return fmt::format("{}{}{}", simulate ? "simulated" : "on real processes",
                     system.empty() ? "" : ", ", system);
}

ResolvedScenario resolve_kinds(scenario::Scenario scenario, bool simulate, KindSurveys& surveys) {
  if (const auto date = simulate ? date_for_now(scenario) : std::nullopt)
    scenario.start_date = *date;
  scenario::Scenario scaled = scenario::in_real_time(scenario);
  ResolvedScenario resolved{std::move(scenario), std::move(scaled)};
  const scenario::Scenario& written = resolved.written;
  resolved.why_not_here = why_not_here(written, simulate);
  if (!resolved.why_not_here.empty()) return resolved;
  prepare_kinds(written);
  squall::Result<scenario::Scenario> surveyed =
      surveys.complete(std::move(resolved.scaled), simulate);
  if (!surveyed) resolved.why_not_here = surveyed.error();
  resolved.scaled = std::move(surveyed).value_or(written);
  resolved.system = system_of(written);
  resolved.provenance = provenance_of(written, simulate);
  resolved.is_reproducible = reproduces(written, simulate);
  resolved.has_scheduled_kind = scenario::has_scheduled_kind(written);
  return resolved;
}

}  // namespace engine
