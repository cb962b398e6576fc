// SPDX-License-Identifier: Apache-2.0
// Who waited long for progress: leaders for the commit of an entry, and clients for an answer. Also
// which nodes could not help, because they were still copying an older part of the log.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/by_node.h"

namespace checks {

// The scenario decides whom a clerk asks, and may let it ask a follower for ever. squall names all
// other clients: c1, start.1, probe, final.
bool is_scripted(std::string_view client);

struct Wait {
  raft::NodeId leader;  // 0: a client waits
  raft::Index index;    // of the leader's entry
  std::string client;
  std::uint64_t request = 0;
  raft::Time from{};
  raft::Time to{};
  evidence::Where where;
};

class Waits {
 public:
  // Shorter waits are forgotten.
  static constexpr raft::Duration kShortest{500'000};

  void on_operation(const evidence::Operation& operation);
  void on_node(const evidence::NodeEvent& event);
  void forget_shorter_than(raft::Duration length) {
    std::erase_if(over_, [length](const Wait& wait) { return wait.to - wait.from < length; });
  }
  // All waits, those that had not ended at `end` included.
  std::vector<Wait> until(raft::Time end) const;
  // The nodes that copied old entries, or a snapshot, at some time in between.
  std::vector<raft::NodeId> behind(raft::Time from, raft::Time to) const;
  // Whether a leader kept committing in this time, but entries waited long for their turn.
  bool had_backlog(raft::Time from, raft::Time to) const;

 private:
  struct Asked {
    raft::Time at{};
    std::uint64_t request = 0;
    evidence::Where where;
  };
  struct Appended {
    raft::Index index;
    raft::Time at{};
    evidence::Where where;
  };
  struct Span {
    raft::Time from{};
    raft::Time to{};
  };
  struct Server {
    raft::Time committed{};  // for the last time; an entry waits from then on
    std::vector<Span> backlog;
    std::deque<Appended> appended;  // while it leads; not committed
    std::vector<Span> copied;       // it was behind its leader
    std::map<raft::NodeId, raft::Time>
        sending;  // as a leader: whom it sends a snapshot, since when
    std::map<raft::NodeId, std::vector<Span>> sent;
  };
  void leader_ends(Server& server, raft::NodeId node, raft::Time at);

  std::map<std::string, Asked> asked_;  // by client
  replay::ByNode<Server> servers_;
  std::vector<Wait> over_;
};

}  // namespace checks
