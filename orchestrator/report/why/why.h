// SPDX-License-Identifier: Apache-2.0
// Explains a server's failure from its decoded messages: who is stuck and at what, or how a read
// came to miss a write. A clue states what the messages show, and does not guess at the server's
// code.
#pragma once

#include <filesystem>

#include "orchestrator/report/why/trace.h"

namespace report::why {

// For the first failure of a finished run. Empty if the wire has nothing to add.
Clues clues_from_wire(const checks::Result& result, const std::filesystem::path& folder);

// The clue that comes closest to the server's mistake. Null if none is about a node.
const Clue* most_telling(const Clues& clues);

// A group that has made no progress from `from` to the end of the trace.
struct Stall {
  const Trace& trace;
  const Group& group;
  Time from{};

  // Whether a healthy node would have acted by now on what happened then.
  bool is_long_ago(Time then) const { return trace.now - then > trace.election_timeout; }
  // The running leader of the highest term that a majority can reach; may be none.
  NodeId leader() const;
};

Clues explain_stall(const Stall& stall);
void explain_elections(const Stall& stall, Clues& clues);
void explain_replication(const Stall& stall, Clues& clues);

// The nodes that have restarted with less than they had shown before.
void explain_forgetting(const Trace& trace, const Group& group, Clues& clues);

// A value in the `cited` lines of the history that leaders have appended more than once.
Clues explain_repeated_write(const Trace& trace, const Group& group,
                             const std::vector<evidence::Where>& cited);

// `cited` are the lines that prove a stale read or a lost write.
Clues explain_missed_write(const Trace& trace, const Group& group,
                           const std::vector<evidence::Where>& cited);

// For any wrong answer: the last snapshot that its node had received.
Clues explain_state_behind(const Trace& trace, const Group& group, evidence::Where answer);

}  // namespace report::why
