// SPDX-License-Identifier: Apache-2.0
// The interface between a run and its cluster: start and kill nodes, exchange messages with them,
// change the network, and wait for the next event. ProcessCluster has real processes and real time,
// SimulatedCluster has virtual ones. Code above this interface does not know which of the two runs.
#pragma once

#include <string>
#include <variant>

#include "node/protocol/address_book.h"
#include "node/protocol/process_faults.h"
#include "node/protocol/protocol.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/control.h"
#include "raft/types.h"

namespace cluster {

using raft::NodeId;
using raft::Time;

// Events. Messages of one node keep their order. A message may arrive after the kill of the
// incarnation that sent it.
struct NodeMessage {
  NodeId node;
  std::uint32_t incarnation = 0;
  node::FromNode message;
};
struct NodeExited {
  NodeId node;
  std::uint32_t incarnation = 0;
  bool expected = false;  // after kill() or node::Stop
  int exit_code = -1;     // -1: ended by a signal
  int signal = 0;
  std::string reason;  // the last line of the process's output; may be empty
  bool hung = false;   // it did not stop within kStopPatience, and was killed
  node::DiskExcuse disk = node::DiskExcuse::none;  // for an end that nobody asked for
  bool crashed = false;                            // as in evidence::NodeExited
  std::string identity{};
  bool in_livelock = false;
};
struct DiskNews {
  NodeId node;
  node::DiskReport report;
};
struct NetworkReport {
  proxy::Report report;
};
// The program of a kind's own clerks has crashed, or has found that the service broke its contract.
struct ClerksFailed {
  std::string reason;
  std::string identity{};  // if their program ended
};
struct DeadlineReached {};
struct Interrupted {  // the orchestrator received a signal
  int signal = 0;     // SIGINT or SIGTERM
};
using Event = std::variant<NodeMessage, NodeExited, NetworkReport, DeadlineReached, Interrupted,
                           DiskNews, ClerksFailed>;

// The longest time that a node may take to stop. A working node needs far less, even on a loaded
// machine.
inline constexpr Time kStopPatience = std::chrono::seconds(10);

// The network is ready as soon as the cluster is constructed. Every function may throw HarnessError
// if the environment fails.
class Cluster {
 public:
  virtual ~Cluster() = default;

  virtual Time now() const = 0;   // of the monotonic clock, or virtual
  virtual Time wall() const = 0;  // the same moment since 1970

  // Starts a node that is down, from its persisted state. `incarnation` exceeds the node's last
  // one. The node sends Ready and then waits for Go. A killed node can start at once: NodeExited of
  // the old incarnation may come after this call. A kind with processes of its own has `clock`
  // from their first instruction, and a change of it takes effect also before they are ready.
  virtual void start(NodeId node, std::uint32_t incarnation, const node::SetClock& clock = {}) = 0;
  // The node's later incarnations have these settings.
  virtual void configure(NodeId node, const scenario::NodeSettings& settings) = 0;
  // kill -9; NodeExited follows. No effect on a node that is down. A real process loses nothing
  // that it has written. A simulated node loses power: unsynced writes survive in part, as
  // node::Loses::bytes describes.
  virtual void kill(NodeId node) = 0;
  // Ends the process in this way; NodeExited follows. A paused process continues in order to
  // terminate, and one that is not ready yet is killed. A wipe also applies to a node that is down.
  virtual void end(NodeId node, node::ProcessEnd how) = 0;
  // In effect when the call returns, also for a node that is down. A PowerLoss or CorruptFile must
  // be followed by the end() of the same name.
  virtual void order_disk(NodeId node, const node::DiskOrder& order) = 0;
  // It takes effect at once, also for nodes that start later.
  virtual void publish(const node::AddressBook& addresses) = 0;
  // All changes of the nodes' files so far become durable, as when the kernel writes its cache
  // back. Only clusters that run servers need it.
  virtual void write_back() {}

  // A message to a node that is down is lost without notice. The cluster itself carries out a
  // pause, with SIGSTOP and SIGCONT, and then sends MachineChanged in the name of the node.
  // Messages to a paused node wait.
  virtual void send(NodeId node, const node::ToNode& message) = 0;
  // A client's request that passes the network between the nodes. Its faults concern the request
  // and the answer. The network numbers these requests from 1.
  virtual void request(NodeId node, const node::ClientRequest& request) = 0;
  // Sends a command to the network; it is in effect once a NetworkReport with its id arrives. Its
  // id is below kFirstOwnCommand. The cluster itself sends NodeUp, NodeDown and Stop.
  virtual void command(const proxy::Command& command) = 0;

  // Waits for the next event. Events come in the order of their times; DeadlineReached comes before
  // any event after `deadline`.
  virtual Event next(Time deadline) = 0;
  // The time of the event that next() returned last. It is earlier than now() if the orchestrator
  // could not handle the event as soon as it arrived.
  virtual Time happened() const = 0;

  // The network's counts of each link. Reading them causes no event. A real proxy answers
  // count_links() a moment later, and link_counts() has its latest answer.
  struct LinkCounts {
    Time at{};
    std::vector<proxy::LinkSum> links{};
  };
  virtual void count_links() {}
  virtual std::optional<LinkCounts> link_counts() const { return std::nullopt; }

  virtual bool is_in_virtual_time() const { return false; }

  // Later latencies, crash images and decisions of the network come from this seed. Processes
  // ignore it: no two of their runs share a beginning.
  virtual void reseed(std::uint64_t /*seed*/) {}

  // Writes buffered evidence to the files.
  virtual void flush() = 0;

  // Resumes and stops all nodes, then stops the network. The evidence is complete afterwards, and
  // next() returns the events of the meantime. A node that has not stopped within kStopPatience is
  // killed, and its NodeExited is unexpected: a server that hangs is as faulty as one that crashes.
  virtual void shut_down() = 0;
};

// The commands that the cluster itself sends to the network have this id or a higher one.
inline constexpr std::uint64_t kFirstOwnCommand = std::uint64_t{1} << 63;

}  // namespace cluster
