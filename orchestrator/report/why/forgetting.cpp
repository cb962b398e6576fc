// SPDX-License-Identifier: Apache-2.0
// What a node has lost in its last restart. Its first message shows that: a term never falls, and
// a log shrinks only on a leader's request.
#include <fmt/format.h>

#include "orchestrator/report/why/why.h"

namespace report::why {
namespace {

bool shows_loss(const Message& before, const Message& after, bool has_met_leader) {
  // A pre-vote and its reply may carry a term that nobody has.
  const bool is_hypothetical = after.type == WireType::pre_vote_reply;
  const bool has_lower_term = !is_hypothetical && after.term > 0 && after.term < before.term;
  const bool has_shorter_log = !has_met_leader && after.asks_for_vote() && after.log_index &&
                               after.end.index < before.end.index;
  return has_lower_term || has_shorter_log;
}

}  // namespace

void explain_forgetting(const Trace& trace, const Group& group, Clues& clues) {
  for (const auto& [id, machine] : trace.machines) {
    const NodeId node = id;
    const Found acks = group.find(Time{}, machine.started, [node](const Message& m) {
      return m.left(node) && (m.acknowledges() || m.carries_log());
    });
    const Found sent =
        group.since(machine.started, [node](const Message& m) { return m.left(node); });
    if (!acks || !sent) continue;
    const Message& before = *acks.last;
    const Message& after = *sent.first;
    const Found leaders = group.find(before.at, after.at, [&](const Message& m) {
      return m.reached(node) && m.replicates() && m.term > before.term;
    });
    // A leader may send entries before its own fsync, so only committed ones count.
    const bool was_promised = before.acknowledges() || before.state.commit_index > after.end.index;
    if (!was_promised || !shows_loss(before, after, leaders.count > 0)) continue;
    clues.push_back(after.clue(
        "forgot", node,
        fmt::format("{} had {} index {} in term {}, at {}. Its first message after its restart "
                    "shows less: {}.",
                    name(node), before.acknowledges() ? "acknowledged" : "sent", before.end.index,
                    before.term, seconds_text(before.at), after.content())));
  }
}

}  // namespace report::why
