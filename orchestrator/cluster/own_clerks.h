// SPDX-License-Identifier: Apache-2.0
// The clerks that a kind brings along. They share one program, which no fault hits. It runs in
// lockstep with the cluster's time, be that virtual or real. Its calls pass the network, and the
// run sees only the results of whole operations. docs/reference/protocols.md has the messages.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/server/server.h"
#include "orchestrator/cluster/buffered_log.h"
#include "orchestrator/cluster/cluster.h"

namespace cluster {

// The functions throw HarnessError. Nobody else may call Cluster::request().
class OwnClerks {
 public:
  OwnClerks(const scenario::Scenario& scenario, const evidence::RunFolder& folder,
            Cluster& cluster);

  // From now on the client's clerk reaches only these nodes; empty: all. It begins the operation
  // unless it has done so before. The outcome is a NodeMessage from the node that answered last.
  void ask(const node::ClientRequest& request, const std::vector<NodeId>& only);
  // As Cluster::next(), without the events that only concern the clerks.
  Event next(Time deadline);
  void flush() { log_.flush(); }

 private:
  struct Clerk {
    std::uint64_t request = 0;
    std::vector<NodeId> only{};
    NodeId answered_by{};
    raft::Term term{};  // of that node
  };
  struct Call {
    NodeId node;
    proxy::MessageId id = 0;  // as the host of the clerks knows it
    std::string client;
  };

  // Returns false if the event is for the run, too.
  bool absorb(const Event& event);
  void on_reply(const node::ClientReply& reply);
  void fail_call(std::uint64_t number);
  void fail_calls_to(NodeId node);
  void send(node::PeerBytes& frame);
  // Steps the program until it has no input left.
  void step(node::Input&& input);
  void perform(node::Output& output);
  node::Instant now() const { return {cluster_.now(), cluster_.wall()}; }

  Cluster& cluster_;
  BufferedLog log_;
  std::unique_ptr<node::Node> host_;  // null once the program has failed
  std::optional<Time> wake_at_;
  std::deque<node::Input> inputs_;
  std::deque<Event> events_;
  std::map<std::string, Clerk> clerks_;
  std::map<std::uint64_t, Call> open_;  // by the number of the request in the network
  std::uint64_t calls_ = 0;
  std::map<NodeId, std::uint32_t> incarnations_;  // of the nodes that are ready
};

}  // namespace cluster
