// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/watch/revisions.h"

#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "raft/assert.h"

namespace workloads {
namespace {

const Rule kEarlyProgress{"watch.early_progress", Rule::safety, "Watches",
                          "a progress notification comes after all events up to its revision."};
const Rule kRevisionGoesBack{"watch.revision_goes_back", Rule::safety, "Watches",
                             "a revision never goes back.", by::kAnyLoss};

constexpr Metric kProgressIsEarly{&kEarlyProgress, "Early progress",
                                  "progress notifications overtook an event"};
constexpr Metric kRevisionFalls{&kRevisionGoesBack, "Falling revision", "revisions went back"};

// A revision, and the answer that showed it.
struct Shown {
  std::int64_t revision = 0;
  const Call* call = nullptr;
};

class RevisionJudge {
 public:
  RevisionJudge(const Record& record, Analysis& analysis) : record_(record), analysis_(analysis) {}

  void judge() {
    for (const Call& call : record_.calls)
      if (call.op == node::OpKind::watch && call.ok()) judge_answer(call);
    judge_deletes();
    analysis_.findings.tallies.push_back({kProgressIsEarly, notifications_});
    analysis_.findings.tallies.push_back({kRevisionFalls, notifications_ + deletes_});
  }

 private:
  struct Stream {
    Shown highest;   // of its start, its events and its notifications
    Shown progress;  // the highest notification that no event has refuted
  };

  // A client's polls are in order, and one stream is served by one node.
  void judge_answer(const Call& call) {
    const Stream fresh{.highest = {call.asked.after, nullptr}, .progress = {}};
    Stream& stream = streams_.try_emplace({call.client, call.asked.stream}, fresh).first->second;
    for (const node::WatchEvent& event :
         call.notified.empty() ? call.reply.events : call.notified) {
      if (event.type == node::WatchEvent::Type::progress) {
        judge_progress(stream, {event.revision, &call});
      } else {
        judge_change(stream, {event.revision, &call});
      }
      if (event.revision > stream.highest.revision) stream.highest = {event.revision, &call};
    }
  }

  void judge_progress(Stream& stream, const Shown& now) {
    ++notifications_;
    const Shown& before = stream.highest;
    if (now.revision < before.revision) {
      analysis_.add(
          kRevisionFalls,
          fmt::format("{}, although its stream {} revision {}", notified(now),
                      before.call != nullptr ? "had reached" : "starts after", before.revision),
          {now.call, before.call});
    }
    if (now.revision > std::max(stream.progress.revision, before.revision)) stream.progress = now;
  }

  // An event that is not above the start of its stream is a repeated one.
  void judge_change(Stream& stream, const Shown& now) {
    if (now.revision > stream.progress.revision) return;
    const Shown progress = std::exchange(stream.progress, {});
    analysis_.add(kProgressIsEarly,
                  fmt::format("{}, and then got the event of revision {} on the same stream",
                              notified(progress), now.revision),
                  {now.call, progress.call});
  }

  std::string notified(const Shown& progress) const {
    RAFT_ASSERT(progress.call != nullptr);
    const Call& call = *progress.call;
    return fmt::format("{} was notified of progress up to revision {} by {} at {}", call.name(),
                       progress.revision, node::node_name(call.node), record_.clock(call.ended.at));
  }

  // A delete gets a higher revision than any that a client knew of its key when it began.
  void judge_deletes() {
    std::vector<std::tuple<std::uint32_t, bool, const Call*>> lines;  // true: the call ends
    for (const Call& call : record_.calls) {
      if (!call.ok() || (call.op != node::OpKind::watch && call.reply.revision == 0)) continue;
      if (call.op == node::OpKind::remove) lines.emplace_back(call.began.line, false, &call);
      lines.emplace_back(call.ended.line, true, &call);
    }
    std::ranges::sort(lines);
    std::map<std::string, Shown> known;  // by key
    for (const auto& [line, ends, call] : lines) {
      Shown& highest = known[call->key];
      if (!ends) {
        judge_delete(*call, highest);
        continue;
      }
      if (call->reply.revision > highest.revision) highest = {call->reply.revision, call};
      for (const node::WatchEvent& event : call->reply.events)
        if (event.revision > highest.revision) highest = {event.revision, call};
    }
  }

  void judge_delete(const Call& call, const Shown& known) {
    ++deletes_;
    if (call.reply.revision > known.revision) return;
    const std::string account = fmt::format(
        "{} gave the delete {} of {} the revision {} at {}, although {} had seen revision {} "
        "before",
        node::node_name(call.node), call.name(), evidence::in_quotes(call.key), call.reply.revision,
        record_.clock(call.ended.at), known.call->name(), known.revision);
    analysis_.add(kRevisionFalls, account, {&call, known.call}).missing = known.call->as_write();
  }

  const Record& record_;
  Analysis& analysis_;
  std::map<std::pair<std::string, std::int64_t>, Stream> streams_;  // by client and number
  std::uint64_t notifications_ = 0;
  std::uint64_t deletes_ = 0;
};

}  // namespace

void judge_revisions(const Record& record, Analysis& analysis) {
  RevisionJudge(record, analysis).judge();
}

}  // namespace workloads
