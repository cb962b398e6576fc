// SPDX-License-Identifier: Apache-2.0
// A part of within_limits: each node obeys the numbers in its own `started` line.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/replay.h"
#include "raft/settings.h"

namespace checks {

class SettingsKept {
 public:
  struct Breach {
    std::string message;
    std::vector<evidence::Where> lines;
  };

  void on_fault(const evidence::FaultEvent& event);
  // `state` is the node's after the event.
  void on_node(const evidence::NodeEvent& event, const replay::Node& state);

  // Call these after the last event.
  std::optional<Breach> breach() const;
  // The messages that leaders had to send if they kept their heartbeat_interval.
  std::uint64_t heartbeats_owed() const;
  // The most messages in which a leader sends so many entries of this size again, before it waits.
  std::uint64_t messages_per_retry(std::uint64_t entries, std::uint64_t bytes) const;

 private:
  using Incarnation = std::pair<raft::NodeId, std::uint32_t>;
  // The largest number so far, and the line that shows it.
  struct Peak {
    std::uint64_t value = 0;
    evidence::Where where;
    raft::Time at{};
    void raise(std::uint64_t to, const evidence::NodeEvent& event) {
      if (to > value) *this = {to, event.where, event.at};
    }
  };
  struct Sender {
    std::optional<raft::Settings> settings;
    evidence::Where started;
    Peak entries;
    Peak chunk_bytes;
    std::map<raft::Term, Peak> in_flight;
    std::map<raft::Term, raft::Time> reconfigured;  // for the first time in the term
  };
  struct Server {
    const Sender* self = nullptr;
    // As a follower in `term`: the last index of each message that is appended and not durable.
    raft::Term term;
    std::deque<raft::Index> unanswered;
    raft::Index last_prev;   // prevLogIndex of the last message whose entries it appended
    raft::Term interrupted;  // the last term in which it rejected entries or restarted
    // As a leader.
    raft::Time last_line{};
    std::size_t followers = 0;
    double heartbeats = 0;
  };

  void judge_timeout(const Sender& self, const evidence::NodeEvent& event,
                     const evidence::TimedOut& timed_out);
  void count_heartbeats(Server& server, const evidence::NodeEvent& event,
                        const replay::Node& state) const;
  void on_message(Server& server, const evidence::NodeEvent& event,
                  const evidence::MessageCause& cause);

  std::map<Incarnation, Sender> senders_;
  replay::ByNode<Server> servers_;
  std::set<raft::NodeId> disturbed_;  // by a fault of their machines, at any time
  raft::Duration unlogged_lateness_{};
  std::optional<Breach> timeout_;
};

}  // namespace checks
