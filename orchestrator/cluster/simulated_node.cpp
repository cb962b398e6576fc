// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/simulated_node.h"

#include <csignal>
#include <iterator>
#include <new>

#include "node/server/exit_codes.h"
#include "node/storage/file.h"
#include "node/storage/owner.h"
#include "node/storage/versions.h"
#include "orchestrator/cluster/scheduled/scheduled_node.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace cluster {

bool SimulatedNode::is_free() const {
  return !paused && !turn_since && machine.per_event() == raft::Duration::zero();
}

bool SimulatedNode::has(Source from, raft::Time now) const {
  switch (from) {
    case Source::disk:
      return inbox.written.has_value();
    case Source::network:
      return !inbox.network.empty();
    case Source::control:
      return !inbox.control.empty();
    case Source::timer:
      return wake_at && *wake_at <= clock(now).mono;
  }
  return false;
}

bool SimulatedNode::begin_turn(raft::Time now) {
  if (paused || turn_since || !server) return false;
  auto next = static_cast<std::size_t>(source);
  for (std::size_t looked = 0; looked < std::size(kSources); ++looked) {
    next = (next + 1) % std::size(kSources);
    if (!has(kSources[next], now)) continue;
    source = kSources[next];
    turn_since = now;
    return true;
  }
  return false;
}

SimulatedNode::End SimulatedNode::End::by(const std::exception& error) {
  const auto exit_code = node::exit_code_after(error);
  return {.exit_code = exit_code.value_or(-1),
          .signal = exit_code ? 0 : SIGABRT,
          .reason = error.what(),
          .by_files = dynamic_cast<const node::DiskError*>(&error) != nullptr ||
                      dynamic_cast<const node::ForeignState*>(&error) != nullptr ||
                      dynamic_cast<const node::NewerVersion*>(&error) != nullptr};
}

bool SimulatedNode::is_harness_error(const std::exception& error,
                                     const scenario::ClusterSpec& cluster) const {
  // All nodes share squall's memory, so the one that asked last is not to blame.
  if (dynamic_cast<const std::bad_alloc*>(&error) != nullptr) return true;
  if (supervisor && dynamic_cast<const evidence::HarnessError*>(&error) != nullptr) return true;
  // A program has a process of its own, so an assertion that fails in this one is squall's.
  return scenario::kind_of(scenario::settings_of(cluster, id)).has_own_processes() &&
         End::by(error).signal != 0;
}

NodeExited SimulatedNode::end(End how, const scenario::NodeKind& kind,
                              const evidence::RunFolder& folder) {
  const auto* scheduled = dynamic_cast<const ScheduledNode*>(server.get());
  try {  // a kill must not hide that the node had already failed
    if (how.asked && scheduled != nullptr && scheduled->failure())
      std::rethrow_exception(scheduled->failure());
  } catch (const std::exception& error) {
    how = End::by(error);
  }
  NodeExited exited{.node = id,
                    .incarnation = incarnation,
                    .expected = how.asked,
                    .exit_code = how.exit_code,
                    .signal = how.signal,
                    .reason = std::move(how.reason),
                    .hung = how.hung};
  const auto of_disk = [this](bool copes) { return disk_model().excuse(copes); };
  if (!how.asked && !how.hung) exited.disk = excuse_for(kind, how.exit_code, of_disk);
  // Only the node and the faults touch files in memory, so no environment can be to blame.
  if (how.by_files && exited.disk == node::DiskExcuse::none && kind == scenario::default_kind())
    exited.exit_code = node::kDamagedState;
  const std::optional<raft::Duration> killed_after =
      scheduled != nullptr ? scheduled->killed_after() : std::nullopt;

  up = false;
  server.reset();
  paused = boot_delayed = false;
  turn_since.reset();
  disk_ready_at.reset();
  machine = {};
  inbox = {};
  source = Source::timer;
  wake_at.reset();
  wake_scheduled.reset();

  if (kind.has_own_processes() &&
      use_own_exit(folder.node_state(id), killed_after, kind.process().stop_timeout, exited))
    exited.disk = of_disk(false);
  return exited;
}

}  // namespace cluster
