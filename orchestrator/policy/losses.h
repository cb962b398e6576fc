// SPDX-License-Identifier: Apache-2.0
// The events of a run at which the kind's promises allow it to lose acknowledged writes, and the
// writes that each can lose. A loss may show long afterwards, since a node that has forgotten a
// write can win a later election. But it never affects a write that began after it was over, or
// that the cluster has read or committed again since.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/incidents.h"

namespace checks {

struct PermittedLoss {
  enum class Cause : std::uint8_t { power_loss, failover, recovery };
  Cause cause = Cause::failover;
  std::string fault;  // "the power loss of n2"
  evidence::Where where;
  raft::Time from{};   // no client can have seen it earlier
  raft::Time until{};  // it can lose the writes that began until then
  // A deposed leader may accept writes for longer. 0: any node may be that leader.
  raft::NodeId deposed{};
  raft::Time deposed_until{};
  raft::Time backed_up = raft::Time::min();  // a recovery keeps the writes that began earlier

  // It has struck a minority of a calm cluster. The others know the term, so no term gets two
  // leaders, and each later write has a quorum that keeps it.
  bool spares_later_writes = false;
  // To its peers, a node that has lost its power is like one that was killed, until it is back.
  raft::Time shows_from{};

  // The deposed leader also lacks the writes that its successor has accepted meanwhile.
  bool has_deposed(const Involved& answer) const {
    return answer.node == deposed && answer.at <= deposed_until;
  }
  bool can_take(const Write& write) const {
    const bool may_be_deposed = deposed == raft::NodeId{} || deposed == write.node;
    return write.began <= (may_be_deposed ? deposed_until : until);
  }
};

// Sorted by `from`. Empty if the kind promises to survive all that has happened.
std::vector<PermittedLoss> permitted_losses(const replay::Incidents& incidents);

}  // namespace checks
