// SPDX-License-Identifier: Apache-2.0
// What the leaders have sent and committed, and when. It shows how far the harm of a power loss
// reaches, for a kind that may lose data in one.
//
// n1 leads term 2, sends entry 7 at 3 s, and acknowledges a write at 3.1 s. The power fails at 4 s:
//
//   n1 goes on, sends entry 8 at 5 s, and commits it           the write is committed again
//   n2 wins with entry 7 as its last, and commits one more     the write is committed again
//   n2 wins with entry 6 as its last                           it may be lost
//   n2 leads term 2 as well                                    the term is reused: nothing is known
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "orchestrator/replay/incidents.h"
#include "orchestrator/replay/wire/server.h"

namespace replay::wire {

class Leaderships {
 public:
  // Call it for each message that a leader sends.
  void on_sent(raft::Time at, const node::WireMessage& message, const Server::Effect& effect);

  // The start of the earliest term that has had a second leadership, by the same node or another.
  std::optional<raft::Time> reused_term_began() const;
  // Whether a leader that surely had the write, which was open during `write`, has sent an entry
  // and announced its commit within `since`.
  bool commit_again(Interval write, Interval since) const;

 private:
  struct Sample {
    raft::Time at{};
    std::uint64_t sent = 0;  // the highest index so far
    std::uint64_t committed = 0;
  };
  struct Leadership {
    std::optional<Position> won_with;  // the last entry of its log
    std::vector<Sample> samples;       // never empty. They rise in each field
    raft::Time last_entry_at{};
    bool is_reused = false;

    raft::Time began() const { return samples.front().at; }
    std::uint64_t sent_at_most(raft::Time by) const;
    std::uint64_t committed_at_least(raft::Time by) const;
  };

  bool has_entry(std::uint64_t term, Position entry) const;

  std::map<std::uint64_t, Leadership> by_term_;
};

}  // namespace replay::wire
