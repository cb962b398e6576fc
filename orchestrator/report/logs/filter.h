// SPDX-License-Identifier: Apache-2.0
// Chooses the events of a run that a timeline shows.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/narrator.h"
#include "orchestrator/report/topic.h"

namespace report {

// An event must meet all conditions that are set.
struct LogFilter {
  std::set<raft::NodeId> nodes;  // empty: all nodes
  // Of `nodes`, as in n2.3 and n2/sentinel; empty: all their events.
  struct Part {
    raft::NodeId node;
    std::uint32_t incarnation = 0;  // 0: any
    std::string process{};          // only its output; empty: any event
  };
  std::vector<Part> parts;
  std::set<std::string, std::less<>> events;  // names as in docs/reference/evidence.md; empty: all
  std::set<Topic> topics;                     // empty: all
  // The events of this term, and the attempts to begin it, which happen in the term before.
  std::optional<raft::Term> term;
  std::string client;     // "c3": its operations, and the nodes' events about them; empty: all
  bool messages = false;  // also show all messages between nodes

  enum class Choice : std::uint8_t {
    no,
    context,  // a fault: shown if a chosen event follows it
    yes,
  };
  Choice choose(const LogEvent& event, const Narrator& narrator) const;
  // Whether minutes may pass between two events that it chooses.
  bool is_sparse() const {
    return !topics.empty() || !events.empty() || term || !client.empty() || !parts.empty();
  }

 private:
  Choice choose(const evidence::NodeEvent& event) const;
  Choice choose(const evidence::FaultEvent& event, const FaultVictims& victims) const;
  Choice choose(const evidence::Operation& event) const;
  Choice choose(const evidence::NetworkEvent& event, const Narrator& narrator) const;
  // `incarnation` is 0 if the event does not tell. `printed` is its line of output, if it is one.
  bool has(raft::NodeId node, std::uint32_t incarnation = 0, std::string_view printed = {}) const;
  bool allows(Topic topic, std::string_view event) const;
};

// Whether the event belongs to the term, or to an attempt to begin it.
bool belongs_to(raft::Term term, const evidence::NodeEvent& event);

}  // namespace report
