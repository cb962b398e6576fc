// SPDX-License-Identifier: Apache-2.0
// For each lock: a bar while it is surely held, and a mark for each use.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/workloads/locks/grants.h"

namespace workloads {
namespace {

struct LockPainter {
  void add_shape(std::size_t lane, const Call& call, raft::Time to, Severity severity,
                 std::string label, Violations violations = {}) {
    if (const auto wrong = wrong_calls.find(&call); wrong != wrong_calls.end())
      violations.append_range(wrong->second);
    picture.shapes.push_back({lane, call.ended.at, std::max(call.ended.at, to), severity,
                              call.ended.line, std::move(label), std::move(violations)});
  }

  // A lock needs a second lane only if it had two holders.
  void draw_holders(const std::string& key, const OneLock& lock) {
    std::vector<std::pair<std::size_t, raft::Time>> lanes;  // each with the end of its last bar
    for (const Grant* grant : lock.by_answer) {
      const Call& call = *grant->acquire;
      auto lane =
          std::ranges::find_if(lanes, [&](const auto& one) { return one.second <= call.ended.at; });
      if (lane == lanes.end()) lane = lanes.insert(lane, {picture.add_lane(key + " held"), {}});
      lane->second = grant->lasts_until();
      if (grant->release != nullptr)
        lane->second = std::min(lane->second, grant->release->began.at);
      add_shape(lane->first, call, lane->second, Severity::good,
                fmt::format("{}, token {}", call.client, grant->token()), grant->violations);
    }
  }

  void draw_uses(const std::string& key, const OneLock& lock) {
    const std::size_t lane = picture.add_lane(key + " uses");
    for (const Grant& grant : lock.grants) {
      for (const Call* use : grant.uses) {
        if (!use->ok() && !use->refused) continue;
        const std::string label =
            fmt::format("{} with token {}{}", use->op == node::OpKind::renew ? "renewal" : "write",
                        grant.token(), use->refused ? " refused" : "");
        add_shape(lane, *use, {}, use->ok() ? Severity::good : Severity::plain,
                  wrong_calls.contains(use) ? label : "");
      }
    }
    for (const Call* call : lock.calls) {
      if (call->op != node::OpKind::acquire || call->ok()) continue;
      if (call->refused)
        add_shape(lane, *call, {}, Severity::plain, wrong_calls.contains(call) ? "still held" : "");
      if (!call->failed()) add_shape(lane, *call, {}, Severity::open, "");
    }
  }

  const WrongCalls& wrong_calls;
  Picture picture = Picture::titled("Locks and their holders, with tokens",
                                    {{Severity::good, "surely held; a fenced write or a renewal"},
                                     {Severity::plain, "refused"},
                                     {Severity::open, "outcome unknown"}});
};

}  // namespace

Picture picture_of_locks(const std::map<std::string, OneLock>& locks, const WrongCalls& wrong) {
  LockPainter painter{wrong};
  for (const auto& [key, lock] : locks) {
    painter.draw_holders(key, lock);
    painter.draw_uses(key, lock);
  }
  return std::move(painter.picture);
}

}  // namespace workloads
