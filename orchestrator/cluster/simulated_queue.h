// SPDX-License-Identifier: Apache-2.0
// The event queue of a simulated cluster, with its virtual clock and its source of latencies.
#pragma once

#include <utility>
#include <variant>

#include "node/server/server.h"
#include "orchestrator/cluster/cluster.h"
#include "proxy/delay_queue.h"
#include "raft/random.h"

namespace cluster {

// A latency is drawn uniformly from `low` to `high`.
struct LatencyRange {
  raft::Duration low;
  raft::Duration high;
};

// One way between the orchestrator and a node or the proxy, as measured with real processes.
inline constexpr LatencyRange kControlLatency{raft::Duration(20), raft::Duration(80)};

namespace queued {

// An event for a node names its incarnation: it has no effect once the
// process has ended.
struct Boot {
  NodeId node;
  std::uint32_t incarnation = 0;
};
struct Wake {  // the timer of the node's server
  NodeId node;
  std::uint32_t incarnation = 0;
};
struct Turn {  // the end of a turn of the node's loop
  NodeId node;
  std::uint32_t incarnation = 0;
};
struct SyncDone {
  NodeId node;
  std::uint32_t incarnation = 0;
};
struct DiskReady {  // a fault no longer delays a Boot or a SyncDone
  NodeId node;
};
struct Control {  // a message from the orchestrator arrives
  NodeId node;
  std::uint32_t incarnation = 0;
  node::ToNode message;
};
struct Due {};    // a message that the network kept is due
struct Arrival {  // a message from another node arrives
  NodeId node;
  std::uint32_t incarnation = 0;
  node::Input message;  // a PeerMessage, or a DamagedFrame
};
// An Event arrives at the orchestrator.
using Any = std::variant<Boot, Wake, Turn, SyncDone, DiskReady, Control, Due, Arrival, Event>;

}  // namespace queued

struct SimulatedQueue {
  explicit SimulatedQueue(std::uint64_t seed) : random(seed) {}

  // A template, so that an event is constructed in its place in the queue.
  template <class What>
  void schedule(Time at, What&& detail) {
    events.push(at, std::forward<What>(detail));
  }
  raft::Duration draw(LatencyRange range) {
    return raft::Duration(random.between(static_cast<std::uint64_t>(range.low.count()),
                                         static_cast<std::uint64_t>(range.high.count())));
  }
  // Now, and a latency from this range.
  Time after(LatencyRange range) { return now + draw(range); }

  Time now{};
  raft::Random random;
  proxy::DelayQueue<queued::Any> events;
};

}  // namespace cluster
