// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/why.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/rule.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/text/printable.h"

namespace report::why {
namespace {

std::string state_text(const Stall& stall, NodeId node) {
  if (!stall.trace.runs(node)) return name(node) + " is " + stall.trace.absence_of(node, node);
  const replay::wire::Shown state = stall.group.state_of(node);
  return fmt::format("{} {} in term {}, log to {}, commit {}", name(node),
                     evidence::words(raft::name_of(state.role)), state.term, state.last.index,
                     state.commit_index);
}

Clue last_states(const Stall& stall, evidence::Where line) {
  std::vector<std::string> states;
  states.reserve(stall.group.servers.size());
  for (const auto& [node, server] : stall.group.servers)
    states.push_back(state_text(stall, node));
  return {"state",
          {},
          stall.trace.now,
          line,
          fmt::format("By their last messages: {}.", fmt::join(states, "; "))};
}

// It runs, and requests reach it, but it has fallen silent.
void explain_silence(const Stall& stall, NodeId node, Clues& clues) {
  const Time started = stall.trace.machines.at(node).started;
  const Found sent = stall.group.since(started, [node](const Message& m) { return m.left(node); });
  const Found unanswered =
      stall.group.since(sent ? sent.last->at + Time(1) : started, [node](const Message& m) {
        return m.reached(node) && m.replicates() && m.term >= m.state.term;
      });
  if (!unanswered || !stall.is_long_ago(unanswered.first->at) ||
      stall.trace.is_cut(node, unanswered.last->peer))
    return;
  clues.push_back(unanswered.first->clue(
      "silent", node,
      fmt::format("{} runs, but has sent no Raft message since {}. It left {} unanswered, first {} "
                  "from {}.",
                  name(node), sent ? seconds_text(sent.last->at) : "its start",
                  evidence::count(unanswered.count, "request"), unanswered.first->content(),
                  name(unanswered.first->peer))));
}

// The wait that failed, or the outage, and the fault that led up to it.
Time start_of_stall(const Trace& trace, std::optional<int> failed_step) {
  const auto served =
      std::find_if(trace.calls.rbegin(), trace.calls.rend(), [&trace](const Call& call) {
        return !call.reads && call.ended.phase == evidence::Operation::Phase::ok &&
               call.ended.at < trace.now;
      });
  Time from = served == trace.calls.rend() ? Time{} : served->ended.at;
  if (failed_step && trace.steps.contains(*failed_step)) from = trace.steps.at(*failed_step);
  constexpr int kMinTimeouts = 4;
  from = std::min(from, trace.now - kMinTimeouts * trace.election_timeout);
  const auto next = std::ranges::upper_bound(trace.faults, from, {}, &Clue::at);
  return next == trace.faults.begin() ? Time{} : std::prev(next)->at;
}

Clues explain_stalls(const Trace& trace, Time from, evidence::Where failure) {
  constexpr std::size_t kMaxClues = 5;
  Clues clues;
  for (const auto& [key, group] : trace.groups) {
    const Stall stall{trace, group, std::max(from, group.complete_from)};
    const bool may_be_deleted = !key.empty() && stall.is_long_ago(group.messages.back().at);
    for (Clue& clue : may_be_deleted ? Clues{} : explain_stall(stall)) {
      if (!key.empty()) clue.text.insert(0, fmt::format("In the group {}, ", key));
      if (clues.size() < kMaxClues) clues.push_back(std::move(clue));
    }
    if (trace.groups.size() == 1) clues.push_back(last_states(stall, failure));
  }
  if (clues.empty()) return clues;
  constexpr std::ptrdiff_t kMaxFaults = 2;
  const Time first = std::ranges::min(clues, {}, &Clue::at).at;
  const auto later = std::ranges::upper_bound(trace.faults, first, {}, &Clue::at);
  clues.insert(clues.begin(), later, later + std::min(kMaxFaults, trace.faults.end() - later));
  clues.insert(clues.begin(), later - std::min(kMaxFaults, later - trace.faults.begin()), later);
  constexpr std::size_t kMaxWithFaults = 14;
  for (const Clue& fault : trace.lasting_faults()) {
    if (clues.size() < kMaxWithFaults && !std::ranges::contains(clues, fault.text, &Clue::text))
      clues.push_back(fault);
  }
  return clues;
}

// A step that expects a value fails on the same answer as a check of the history, which also cites
// the write.
const checks::CheckResult* check_to_explain(const checks::Result& result,
                                            const std::filesystem::path& folder) {
  const auto failed = [&result](std::string_view check) -> const checks::CheckResult* {
    const auto found = std::ranges::find(result.checks, check, &checks::CheckResult::name);
    const bool has_proof =
        found != result.checks.end() && !found->lines.empty() && !found->broken.empty();
    return has_proof ? &*found : nullptr;
  };
  const checks::CheckResult* first = failed(reason_for(result, folder).check);
  const checks::CheckResult* stale =
      failed(checks::checks_about(checks::about::kFreshness).front());
  return first != nullptr && checks::is_about(first->name, checks::about::kSteps) &&
                 stale != nullptr
             ? stale
             : first;
}

// A limit on a span of time is judged long after its outage. Nothing for any other failure.
std::optional<Time> time_within_judged_outage(const checks::Result& result,
                                              const std::filesystem::path& folder,
                                              evidence::Where failure) {
  constexpr double kShareOfOutage = 0.75;  // its last part may be the recovery
  constexpr double kShortestStall = 0.5;   // seconds
  const checks::Outage outage = result.operations.longest_outage.value_or(checks::Outage{});
  if (failure.file != evidence::Where::kFaults || outage.seconds < kShortestStall) return {};
  const std::chrono::duration<double> since_start(outage.from + kShareOfOutage * outage.seconds);
  const Time within =
      evidence::start_of(folder) + std::chrono::duration_cast<raft::Duration>(since_start);
  Merge merge(folder, {.nodes = {}, .network = false});
  while (const auto event = merge.next(Time::max())) {
    const auto* fault = std::get_if<const evidence::FaultEvent*>(&*event);
    if (fault == nullptr || (*fault)->where != failure) continue;
    const auto* unmet = std::get_if<evidence::Expectation>(&(*fault)->detail);
    const Time judged_to = (*fault)->at;
    const bool is_judged = unmet != nullptr && within <= judged_to &&
                           within >= judged_to - raft::Duration(unmet->span_us);
    return is_judged ? std::optional(within) : std::nullopt;
  }
  return {};
}

}  // namespace

NodeId Stall::leader() const {
  NodeId found;
  for (const auto& [node, server] : group.servers) {
    if (server.shown.role != raft::Role::leader || !trace.runs(node)) continue;
    if (trace.machines.at(node).has_resigned) continue;
    std::set<NodeId> reachable;
    for (const auto& [peer, machine] : trace.machines) {
      if (trace.absence_of(peer, node).empty() && group.state_of(peer).term <= server.shown.term)
        reachable.insert(peer);
    }
    if (trace.is_majority(reachable, node) && server.shown.term >= group.state_of(found).term)
      found = node;
  }
  return found;
}

Clues explain_stall(const Stall& stall) {
  Clues clues;
  for (const auto& [node, server] : stall.group.servers) {
    if (stall.trace.runs(node)) explain_silence(stall, node, clues);
  }
  explain_forgetting(stall.trace, stall.group, clues);
  explain_replication(stall, clues);
  explain_elections(stall, clues);
  return clues;
}

const Clue* most_telling(const Clues& clues) {
  constexpr std::string_view kCauses[] = {
      "forgot",      "repeated_write",     "ignores_term", "rejects_match", "late_snapshot",
      "other_entry", "leader_lacks_write", "read",         "snapshot"};
  for (const std::string_view id : kCauses) {
    if (const auto found = std::ranges::find(clues, id, &Clue::id); found != clues.end())
      return &*found;
  }
  // Terms rise after most partitions, whatever the bug.
  const auto is_about_node = [](const Clue& one) { return one.node != NodeId{}; };
  auto first = std::ranges::find_if(
      clues, [&](const Clue& one) { return is_about_node(one) && one.id != "raises_term"; });
  if (first == clues.end()) first = std::ranges::find_if(clues, is_about_node);
  return first == clues.end() ? nullptr : &*first;
}

Clues clues_from_wire(const checks::Result& result, const std::filesystem::path& folder) {
  if (result.verdict != checks::Verdict::fail || folder.empty() ||
      result.operations.wire.messages == 0)
    return {};
  const checks::CheckResult* check = check_to_explain(result, folder);
  if (check == nullptr) return {};
  const checks::Rule* rule = checks::find_rule(check->broken.front().rule);
  const bool lacks_progress =
      rule != nullptr && (rule->rule_class == checks::Rule::timing ||
                          checks::is_about(check->name, checks::about::kSteps));
  // A missed limit cites its operations before its own line.
  const evidence::Where failure = checks::is_about(check->name, checks::about::kSteps)
                                      ? check->lines.back()
                                      : check->lines.front();
  if (!lacks_progress && failure.file != evidence::Where::kHistory) return {};

  Time end{};
  for (const auto& [line, at] : evidence::times_of(folder, check->lines))
    end = std::max(end, at);
  end += evidence::start_of(folder);
  if (const auto within = time_within_judged_outage(result, folder, failure)) end = *within;
  Trace trace;
  std::optional<int> failed_step;
  Merge merge(folder, {.nodes = evidence::RunFolder{folder}.logged_nodes(), .network = false});
  while (const auto event = merge.next(end)) {
    if (name_of_event(*event) == evidence::RunEnded::kName && lacks_progress) break;
    trace.add(*event);
    const auto* fault = std::get_if<const evidence::FaultEvent*>(&*event);
    if (fault == nullptr || (*fault)->where != failure) continue;
    if (const auto* unmet = std::get_if<evidence::Expectation>(&(*fault)->detail))
      failed_step = unmet->number;
  }
  if (!trace.is_decoded) return {};

  Clues clues;
  if (lacks_progress) {
    clues = explain_stalls(trace, start_of_stall(trace, failed_step), failure);
  } else if (trace.groups.size() == 1) {
    const Group& group = trace.groups.begin()->second;
    clues = explain_missed_write(trace, group, check->lines);
    if (clues.empty()) clues = explain_state_behind(trace, group, failure);
    std::ranges::move(explain_repeated_write(trace, group, check->lines),
                      std::back_inserter(clues));
  }
  for (Clue& clue : clues)
    clue.text = printable(clue.text);
  std::ranges::stable_sort(clues, {}, &Clue::at);
  return clues;
}

}  // namespace report::why
