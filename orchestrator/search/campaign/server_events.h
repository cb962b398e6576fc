// SPDX-License-Identifier: Apache-2.0
// Counts the situations that a run of unmodified servers has reached, so that a soak can say what
// its pass covers. It counts only what the evidence shows, and no verdict depends on it.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/wire/server.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace search {

enum class ServerEvent : std::uint8_t {
  election,
  truncation,
  snapshot_installed,
  snapshot_interrupted,
  membership_change,
  learner,
  action,
  lost_write,
};
// They are keys of the campaign's file.
constexpr std::array<std::string_view, 8> words_of(ServerEvent) {
  return {"elections",          "logs truncated", "snapshots installed", "snapshots interrupted",
          "membership changes", "learners",       "actions that worked", "unsynced writes lost"};
}

struct EventCount {
  std::uint64_t times = 0;
  std::uint64_t seeds = 0;  // in which it happened
  std::string missing{};    // what the kind needs for it to happen, or to be seen
};
using EventCounts = std::map<std::string, EventCount>;  // by the word of each ServerEvent

void add_event_counts(EventCounts& sum, const EventCounts& more);

class ServerEvents {
 public:
  void on_node(const evidence::NodeEvent& event);
  void on_fault(const evidence::FaultEvent& event);

  // Empty unless the kind is a server.
  EventCounts counts(const scenario::NodeKind& kind) const;

 private:
  struct Server {
    replay::wire::Server state;
    bool has_led = false;
    evidence::NamedMembers members;
    std::uint64_t changes = 0;   // of `members`
    std::uint64_t learners = 0;  // that these have added
  };

  static void on_members(Server& server, const evidence::NamedMembers& members);

  std::map<std::pair<raft::NodeId, std::string>, Server> servers_;  // with the group
  bool has_member_steps_ = false;  // otherwise the list changes only while the cluster forms
  std::set<std::string> running_actions_;  // their ids
  std::uint64_t leaders_on_wire_ = 0;
  std::uint64_t polled_leaders_ = 0;
  std::uint64_t truncations_ = 0;
  std::uint64_t snapshots_begun_ = 0;
  std::uint64_t snapshots_installed_ = 0;
  std::uint64_t actions_ = 0;
  std::uint64_t lost_writes_ = 0;
};

}  // namespace search
