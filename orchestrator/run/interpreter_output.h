// SPDX-License-Identifier: Apache-2.0
// The interpreter's output: events to record, and actions for the cluster.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "node/protocol/address_book.h"
#include "node/protocol/protocol.h"
#include "orchestrator/evidence/run_events.h"
#include "orchestrator/run/clients/client_output.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/control.h"
#include "proxy/rule.h"

namespace run {

// How the run was started, as the event run_started records it.
struct Origin {
  std::string cluster;    // "processes" or "simulated"
  std::string run_again;  // the command that repeats the run
  std::string commit;     // the commit that squall was built from
  std::string system{};
  std::vector<std::string> settings{};
};

// Events that faults.jsonl records.
using evidence::Converged;
using evidence::Expectation;
using evidence::FaultEnded;
using evidence::FaultStarted;
using evidence::Finishing;
using evidence::NodeExited;
using evidence::NodeKilled;
using evidence::NodeReady;
using evidence::NodeStarted;
using evidence::NotConverged;
using evidence::ProbeCommitted;
using evidence::RunEnded;
using evidence::RunStarted;
using evidence::Stalled;
using evidence::StepFired;
using evidence::TargetResolved;
using Recorded = evidence::FaultEvent::Detail;

// A node leads a term. For the console only: the nodes' own logs record elections.
struct LeaderSeen {
  raft::NodeId node;
  raft::Term term;
};

using RunEvent = std::variant<Recorded, LeaderSeen>;
// Returns the event if it is of this kind, otherwise null.
template <class Kind>
const Kind* get_event(const RunEvent& event) {
  if constexpr (std::is_same_v<Kind, LeaderSeen>) {
    return std::get_if<LeaderSeen>(&event);
  } else {
    const auto* recorded = std::get_if<Recorded>(&event);
    return recorded ? std::get_if<Kind>(recorded) : nullptr;
  }
}

// The actions. The runner writes all records of an output before it performs the other actions.
struct Record {
  RunEvent event;
};
struct StartNode {
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  const scenario::NodeSettings* settings = nullptr;  // of a `set` step; null: those of the cluster
  node::SetClock clock{};
};
struct KillNode {
  raft::NodeId node;
  node::ProcessEnd how = node::ProcessEnd::killed;
};
struct SendToNode {
  raft::NodeId node;
  node::ToNode message;
  bool through_proxy = false;  // a client's request that passes the network
};
struct AskClerk {  // of a kind that has its own
  node::ClientRequest request;
  std::vector<raft::NodeId> only;  // the nodes that it can reach; empty: all
};
struct OrderDisk {
  raft::NodeId node;
  node::DiskOrder order;
};
struct PublishAddresses {
  std::shared_ptr<const node::AddressBook> book;
};
struct WriteBack {};  // see Cluster::write_back
using Action = std::variant<Record, StartNode, KillNode, SendToNode, proxy::Command, OrderDisk,
                            WriteBack, AskClerk, PublishAddresses>;

struct Output {
  std::vector<evidence::Operation> history;  // written before any action
  std::vector<Action> actions;               // in the order of execution
};

}  // namespace run
