// SPDX-License-Identifier: Apache-2.0
// Gives servers the roles and terms that their messages show, for the timeline and the page. A poll
// tells them later. These are the most likely ones (replay/wire/server.h), so no verdict reads
// them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "orchestrator/replay/wire/server.h"
#include "orchestrator/report/logs/event.h"

namespace report {

// The reason of a RoleChanged that no log has.
inline constexpr std::string_view kShownOnWire = "wire";
// The same for the first message of a term's leader.
inline constexpr std::string_view kWonOnWire = "won on the wire";

class WireRoles {
 public:
  // Both are valid until the next call.
  struct Told {
    LogEvent event;                               // with its node's term, if that is known
    const evidence::NodeEvent* change = nullptr;  // of role or term, at the line of the message
    const replay::wire::Shown* newer = nullptr;   // than the poll that the event reports
  };
  // Call it with all events, in the order of their times.
  Told on_event(const LogEvent& event);

 private:
  struct Node {
    replay::wire::Server server;
    std::uint32_t incarnation = 0;
    bool is_shown = false;               // by a message of this incarnation
    bool may_have_lost_term = false;     // in a restart, after which it has stated none
    std::optional<std::uint64_t> led{};  // the latest such term
    bool has_resigned = false;           // from that term, by its own word
  };

  bool is_outdated(const evidence::NodeEvent& poll, const replay::wire::Shown& shown) const;
  static bool is_changed_by(const evidence::OnWire& wire, raft::NodeId id, Node& node);

  bool applies_ = false;
  bool polls_have_terms_ = false;
  std::map<raft::NodeId, Node> nodes_;
  evidence::NodeEvent with_term_;
  evidence::NodeEvent change_;
};

}  // namespace report
