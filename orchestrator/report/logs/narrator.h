// SPDX-License-Identifier: Apache-2.0
// Describes the events of a run, read in the order of their times, each with the reason that the
// earlier ones give for it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <tuple>

#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/fault_victims.h"
#include "orchestrator/report/logs/silence.h"
#include "orchestrator/report/reasons.h"
#include "orchestrator/report/topic.h"

namespace report {

// One event, ready to be printed. All texts are printable().
struct LogLine {
  raft::Duration at{};  // since the first event
  std::string who;      // "n3", "n3.2" for its second incarnation, "c1/55", "squall"
  raft::NodeId node;    // whose column it belongs to; NodeId{}: none
  Topic topic{};
  std::string text;
};

class Narrator {
 public:
  // Call it before on_event() of the same event.
  LogLine describe(const LogEvent& event) const;
  void on_event(const LogEvent& event);

  raft::Duration since_start(const LogEvent& event) const {
    return start_ ? time_of(event) - *start_ : raft::Duration{};
  }
  // The evidence that the run's kinds offer.
  unsigned offers() const { return offers_; }
  // The term that the node is in; 0 if it has not logged any.
  raft::Term term_of(raft::NodeId node) const;
  // "append_entries_reply", or the type in the body of a program's message.
  std::string type_of(const evidence::MessageEvent& message) const;
  // `: "no space left"`, if the operation has an error and the node's driver gave a text; else
  // empty.
  std::string driver_text(const evidence::Operation& event) const;
  // Whether the proxy has logged a delivery. It logs none of a server's packets by default.
  bool has_seen_delivery() const { return has_seen_delivery_; }
  const FaultVictims& victims() const { return victims_; }

 private:
  struct Node {
    NodeContext context;
    raft::Term term;
    raft::Index configuration;  // the entry of its latest one
  };
  using Message =
      std::tuple<raft::NodeId, std::uint32_t, std::uint64_t, std::uint32_t>;  // id, copy

  void fill(const evidence::NodeEvent& event, LogLine& line) const;
  void fill(const evidence::FaultEvent& event, LogLine& line) const;
  void fill(const evidence::Operation& event, LogLine& line) const;
  void fill(const evidence::NetworkEvent& event, LogLine& line) const;
  std::string name_of(const evidence::MessageEvent& message) const;
  std::string fate_of(const evidence::MessageEvent& message) const;

  void note(const evidence::NodeEvent& event);
  void note(const evidence::FaultEvent& event);
  void note(const evidence::Operation& event);
  void note(const evidence::NetworkEvent& event);

  std::optional<raft::Time> start_;
  unsigned offers_ = evidence::offer::kAll;
  std::map<raft::NodeId, Node> nodes_;
  Silence silence_;
  FaultVictims victims_;
  std::map<Message, raft::Time> held_;    // messages that the network holds, and since when
  std::map<Message, std::string> types_;  // of the latest messages of programs
  std::deque<Message> typed_;             // their order
  // By client: the latest error of each node's driver during the open operation.
  std::map<std::string, std::map<raft::NodeId, std::string>, std::less<>> driver_errors_;
  bool has_seen_delivery_ = false;
  bool capped_ = false;  // the proxy logs no more arrivals
};

}  // namespace report
