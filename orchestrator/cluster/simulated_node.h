// SPDX-License-Identifier: Apache-2.0
// One node of a SimulatedCluster: its process, its disk, its clocks and the events that wait for
// it. It imitates the event loop of squall-node (node/loop.cpp): a turn of the loop handles waiting
// events in the order of kSources. SimulatedCluster runs the turns.
#pragma once

#include <deque>
#include <filesystem>
#include <optional>
#include <vector>

#include "node/protocol/process_faults.h"
#include "node/server/machine.h"
#include "node/server/remote_clients.h"
#include "node/server/server.h"
#include "orchestrator/cluster/buffered_log.h"
#include "orchestrator/cluster/cluster.h"
#include "orchestrator/cluster/simulated_disk.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/supervisor/serial/serial_supervisor.h"

namespace cluster {

struct SimulatedNode {
  enum class Source : std::uint8_t { disk, network, control, timer };
  static constexpr Source kSources[] = {Source::disk, Source::network, Source::control,
                                        Source::timer};

  SimulatedNode(const node::Owner& owner, node::Disk model, raft::Duration origin)
      : id(owner.node), disk(owner, std::move(model)), wall_origin(origin) {}

  node::Disk& disk_model() { return supervisor ? supervisor->disk() : disk.model(); }
  // The time that the node's clocks show.
  node::Instant clock(raft::Time now) const { return machine.at(now, wall_origin); }
  // Whether the node can handle an event as soon as it arrives.
  bool is_free() const;
  // Whether an event waits.
  bool has(Source from, raft::Time now) const;
  // Begins a turn if an event waits and the node can handle it. Returns whether it did.
  bool begin_turn(raft::Time now);
  // When the current turn ends. This may change during the turn, with the speed of the machine.
  raft::Time turn_ends() const { return *turn_since + machine.per_event(); }
  struct End {
    bool asked = false;
    int exit_code = -1;  // -1: by a signal
    int signal = 0;
    std::string reason{};
    bool hung = false;
    bool by_files = false;  // the node could not use one of its files

    static End by(const std::exception& error);
  };
  // The process has ended. The disk keeps its files. Returns the event for the run.
  NodeExited end(End how, const scenario::NodeKind& kind, const evidence::RunFolder& folder);
  // Whether the exception from a step is a failure of squall, and not of the node.
  bool is_harness_error(const std::exception& error, const scenario::ClusterSpec& cluster) const;

  raft::NodeId id;
  std::optional<BufferedLog> log;  // unless the run has its logs in memory
  SimulatedDisk disk;
  raft::Duration wall_origin;  // the wall time at virtual time 0
  std::unique_ptr<supervisor::SerialSupervisor>
      supervisor;  // of a server or program; it has the real disk
  std::uint32_t incarnation = 0;
  bool up = false;                     // from SimulatedCluster::start() until the process ends
  std::unique_ptr<node::Node> server;  // from the end of the boot
  bool stop_asked = false;
  bool is_ready = false;
  node::ProcessEnd ended = node::ProcessEnd::killed;  // a wipe takes effect at the next start
  bool paused = false;
  bool boot_delayed = false;                // the boot was due while the process was paused
  std::optional<raft::Time> disk_ready_at;  // a fault delays its batch or its boot until then
  node::Machine machine;
  std::optional<node::RemoteClients> remote_clients;  // of this incarnation

  struct Inbox {
    std::optional<raft::WriteId> written;  // the newest durable write; it includes earlier ones
    std::deque<node::Input> network;       // PeerMessage and DamagedFrame
    std::vector<node::ChangeMachine> changes;
    std::deque<node::ToNode> control;
  };
  Inbox inbox;
  std::optional<raft::Time> turn_since;  // the beginning of the current turn of its loop
  // The turn of a slow node handles one event, from this source. Its next turn begins the search
  // with the source after it, so that none starves.
  Source source = Source::timer;

  std::optional<raft::Time> wake_at;         // the last request of the server, by the node's clock
  std::optional<raft::Time> wake_scheduled;  // the time of the pending Wake
  // Connections to the orchestrator keep the order of their messages.
  raft::Time last_to_node{};    // arrival of the last message to the node
  raft::Time last_from_node{};  // arrival of the last message from it
};

}  // namespace cluster
