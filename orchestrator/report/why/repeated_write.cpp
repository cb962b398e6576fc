// SPDX-License-Identifier: Apache-2.0
// One request of a client in two entries. That is legal, as long as only one of them takes effect.
#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/why/why.h"

namespace report::why {

namespace {

// A value of the user's own does not show in an entry. But a retry has the content of its request.
Clues explain_by_content(const Group& group, const Call& write) {
  for (const auto& [digest, entries] : group.entries_of_write) {
    const auto is_during_write = [&write](const auto& entry) {
      return write.invoked.at <= entry.second.at && entry.second.at <= write.ended.at;
    };
    if (entries.size() < 2 || !std::ranges::all_of(entries, is_during_write)) continue;
    auto [last, clue] = *entries.rbegin();
    clue.id = "repeated_write";
    clue.text = fmt::format(
        "{} sent its write of {} {} times. Meanwhile, leaders sent {} and {}, which have the same "
        "content. A retry must not take effect again.",
        write.ended.client, evidence::in_quotes(write.invoked.value), write.ended.attempts,
        entry_text(entries.begin()->first), entry_text(last));
    return {clue};
  }
  return {};
}

}  // namespace

Clues explain_repeated_write(const Trace& trace, const Group& group,
                             const std::vector<evidence::Where>& cited) {
  const auto is_cited = [&cited](const Call& call) {
    return std::ranges::contains(cited, call.ended.where) ||
           std::ranges::contains(cited, call.invoked.where);
  };
  // A second entry may explain why a read has found a write, but not why it has missed one.
  const bool cites_read = std::ranges::any_of(
      trace.calls, [&is_cited](const Call& call) { return call.reads && is_cited(call); });
  for (const Call& call : trace.calls) {
    if (!is_cited(call) || (cites_read && !call.reads)) continue;
    const std::string& value = call.reads ? call.ended.value : call.invoked.value;
    const auto entries = group.entries_of_write.find(node::write_named_in(value));
    if (entries == group.entries_of_write.end() || entries->second.size() < 2) continue;
    const auto requests = std::ranges::count_if(trace.calls, [&value](const Call& one) {
      return !one.reads && one.invoked.value == value;
    });
    if (requests > 1) continue;
    const auto& [first, first_sent] = *entries->second.begin();
    auto [last, clue] = *entries->second.rbegin();
    clue.id = "repeated_write";
    clue.text = fmt::format(
        "One request wrote {}, but it is in two entries: {} sent it as {} at {}, and {} as {} at "
        "{}. Only one of them may take effect.",
        evidence::in_quotes(value), name(first_sent.node), entry_text(first),
        seconds_text(first_sent.at), name(clue.node), entry_text(last), seconds_text(clue.at));
    return {clue};
  }
  const auto is_retried_and_seen = [&](const Call& write) {
    const auto has_seen_it = [&](const Call& read) {
      return read.reads && is_cited(read) && read.ended.value == write.invoked.value;
    };
    return !write.reads && write.ended.attempts > 1 && is_cited(write) &&
           (!cites_read || std::ranges::any_of(trace.calls, has_seen_it));
  };
  const auto write = std::ranges::find_if(trace.calls, is_retried_and_seen);
  return write == trace.calls.end() ? Clues{} : explain_by_content(group, *write);
}

}  // namespace report::why
