// SPDX-License-Identifier: Apache-2.0
// The part of the output of raft.h that clients see too.
#pragma once

#include <cstdint>

#include "raft/types.h"

namespace raft {

// The answer to Propose, ChangeMembers or TransferLeadership. Accepted does not mean committed: a
// new leader may overwrite the entry. Wait until it is applied with this index and this term.
struct Proposal {
  enum class Refusal : std::uint8_t {
    none,
    not_leader,
    transferring,      // a leadership transfer is in progress
    overloaded,        // the uncommitted commands would exceed max_uncommitted_bytes
    change_under_way,  // the previous membership change is not committed
    term_too_young,    // the leader has committed no entry of its own term yet; a membership change
                       // must wait for that
    no_change,         // these are the members already, or the target is the leader
    invalid,  // the new members break the rules of ChangeMembers, or the target is not a voter
  };
  Refusal refusal = Refusal::none;
  Index first_index;  // index of the first appended entry; 0 for a transfer
  Term term;          // the server's current term
  NodeId leader;      // the current leader, or 0 if unknown
  bool accepted() const { return refusal == Refusal::none; }
};
const char* name_of(Proposal::Refusal refusal);

}  // namespace raft
