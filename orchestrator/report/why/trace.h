// SPDX-License-Identifier: Apache-2.0
// The last minutes before a server's failure: its Raft messages, the clients' operations and the
// faults. All times count from the start of the run.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/checks/judge.h"
#include "orchestrator/replay/wire/server.h"
#include "orchestrator/report/logs/event.h"

namespace report::why {

using checks::Clue;
using Clues = std::vector<Clue>;
using node::WireType;
using raft::NodeId;
using raft::Time;

// As one end of its link saw it. Of `entries`, only their number and the last position are kept.
struct Message : node::WireMessage {
  Time at{};
  evidence::Where line{};
  NodeId node{};
  NodeId peer{};
  bool is_sent = false;
  std::uint64_t entry_count = 0;
  replay::wire::Position end{};
  replay::wire::Shown state{};  // of `node`, after this message

  bool left(NodeId from) const { return is_sent && node == from; }
  bool left(NodeId from, NodeId to) const { return left(from) && peer == to; }
  bool reached(NodeId to) const { return !is_sent && node == to; }
  bool reached(NodeId to, NodeId from) const { return reached(to) && peer == from; }
  bool asks_for_vote() const {
    return type == WireType::request_vote || type == WireType::pre_vote;
  }
  bool answers_candidate() const {
    return type == WireType::request_vote_reply || type == WireType::pre_vote_reply;
  }
  bool carries_log() const { return entry_count > 0 || type == WireType::install_snapshot; }
  // "entries 8 to 12 of term 3"
  std::string content() const;
  Clue clue(std::string id, NodeId about, std::string text) const {
    return {std::move(id), about, at, line, std::move(text)};
  }
};

// The messages that a query has found.
struct Found {
  const Message* first = nullptr;
  const Message* last = nullptr;
  std::uint64_t count = 0;

  explicit operator bool() const { return count > 0; }
};

// One Raft group.
struct Group {
  std::deque<Message> messages;
  std::map<NodeId, replay::wire::Server> servers;
  Time complete_from{};
  // By the name of a client's write, or else by its digest, the entries that leaders have made of
  // it.
  std::map<std::string, std::map<replay::wire::Position, Clue>> entries_of_write;

  template <class Test>
  Found find(Time from, Time to, const Test& test) const {
    Found found;
    for (auto one = std::ranges::lower_bound(messages, from, {}, &Message::at);
         one != messages.end() && one->at <= to; ++one) {
      if (!test(*one)) continue;
      if (found.count++ == 0) found.first = &*one;
      found.last = &*one;
    }
    return found;
  }
  template <class Test>
  Found since(Time from, const Test& test) const {
    return find(from, Time::max(), test);
  }
  replay::wire::Shown state_of(NodeId node) const;
};

struct Call {
  evidence::Operation invoked;
  evidence::Operation ended;
  bool reads = false;
};

struct Machine {
  bool is_up = false;
  Time started{};
  bool says_it_leads = false;  // through its driver
  bool has_resigned = false;   // likewise; the wire does not show that
  std::vector<NodeId> voters;  // as it names them, or else the first ones
};

struct Trace {
  // Add the events in the order of their times, up to the failure.
  void add(const LogEvent& event);

  // Whether the node is up, and no fault stops its process.
  bool runs(NodeId node) const;
  bool is_cut(NodeId a, NodeId b) const;
  bool has_fault(NodeId node) const;
  // The faults that are in force, and the last move of each node to another address.
  Clues lasting_faults() const;
  bool is_majority(const std::set<NodeId>& nodes, NodeId according_to) const;
  // Why the peer cannot answer the node: "down", "paused" or "cut off"; else empty.
  std::string absence_of(NodeId peer, NodeId node) const;

  Time now{};
  raft::Duration election_timeout{};  // the longest
  bool is_decoded = true;             // otherwise a missing message proves nothing
  std::map<std::string, Group> groups;
  std::map<NodeId, Machine> machines;
  std::deque<Call> calls;     // in the order of their ends
  Clues faults;               // their beginnings and ends
  std::map<int, Time> steps;  // when each last began; the finish is 0

 private:
  void on(const evidence::NodeEvent& event);
  void on(const evidence::FaultEvent& event);
  void on(const evidence::Operation& event);
  void on(const evidence::NetworkEvent&) {}

  Time start_{};
  std::map<std::string, evidence::FaultStarted> in_force_;
  std::map<std::string, Clue> lasting_;  // by the id of the fault, or by the node that moved
  std::map<std::string, evidence::Operation> open_;
};

// "4.250 s"
std::string seconds_text(raft::Duration time);
// "n2"
std::string name(NodeId node);
std::string names(const std::set<NodeId>& nodes);
// "entry 7 of term 2"
std::string entry_text(replay::wire::Position position);

}  // namespace report::why
