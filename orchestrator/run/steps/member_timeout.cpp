// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/member_timeout.h"

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/run/conditions/watched.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {

bool MemberTimeout::has_expired(raft::NodeId node, raft::Duration waited, raft::Duration limit,
                                RunContext& context) {
  constexpr int kLimitsPerTransfer = 5;
  // The node first reports its earlier messages. At the limit, those are too old to count.
  if (waited >= limit / 2 && context.view().at(node).ready && reporting_.insert(node).second &&
      scenario::offers(context.scenario(), scenario::can::kWire)) {
    node::Watch watch = watched_by(context.scenario()).value_or(node::Watch{});
    watch.wire = true;
    context.send(node, std::move(watch));
  }
  const bool is_receiving = context.view().at(node).snapshot_chunk_at >= context.now() - limit / 4;
  if (is_receiving && waited >= limit && extended_.insert(node).second)
    context.record(evidence::LimitExtended{node, std::string(checks::kMemberBehind.id)});
  return waited >= (is_receiving ? kLimitsPerTransfer * limit : limit);
}

}  // namespace run
