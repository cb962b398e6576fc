// SPDX-License-Identifier: Apache-2.0
// Why a leader commits nothing, or a follower does not catch up.
#include <ranges>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/why/why.h"

namespace report::why {
namespace {

constexpr std::uint64_t kMinRounds = 4;  // of backtracking that is worth a clue

// The appends of one leader to one follower that each began earlier in the log than the last,
// after a rejection.
struct Backtracking {
  const Message* first = nullptr;
  const Message* last = nullptr;
  std::uint64_t rounds = 0;
  bool was_rejected = false;
};

void explain_backtracking(const Stall& stall, Clues& clues) {
  std::map<std::tuple<std::uint64_t, NodeId, NodeId>, Backtracking> links;  // by term, too
  for (const Message& m : stall.group.messages) {
    if (m.at < stall.from) continue;
    Backtracking& link = links[{m.term, m.node, m.peer}];
    if (!m.is_sent && m.answers_leader())
      link.was_rejected = link.was_rejected || m.success == false;
    if (!m.is_sent || m.type != WireType::append_entries || !m.log_index) continue;
    if (link.last != nullptr && link.was_rejected && m.log_index < link.last->log_index) {
      link = {.first = link.first, .last = &m, .rounds = link.rounds + 1};
    } else if (link.rounds == 0) {
      link.first = link.last = &m;
    }
  }
  std::erase_if(links, [](const auto& one) { return one.second.rounds < kMinRounds; });
  if (links.empty()) return;
  const Backtracking longest = std::ranges::max_element(links, {}, [](const auto& one) {
                                 return one.second.rounds;
                               })->second;
  const std::uint64_t from = longest.first->log_index.value_or(0);
  const std::uint64_t to = longest.last->log_index.value_or(0);
  std::string text = fmt::format(
      "{} backed up from index {} to {} in {} rounds that {} rejected: {} a round, for {}.",
      name(longest.first->node), from, to, longest.rounds, name(longest.first->peer),
      evidence::count((from - to) / longest.rounds, "entry", "entries"),
      seconds_text(longest.last->at - longest.first->at));
  const std::uint64_t first_term = std::get<0>(links.begin()->first);
  const std::uint64_t last_term = std::get<0>(links.rbegin()->first);
  if (first_term < last_term)
    text += fmt::format(" The leaders of terms {} to {} began such a search {} times.", first_term,
                        last_term, links.size());
  clues.push_back(longest.first->clue("backtracking", longest.first->node, text));
}

// The first acknowledgement of the highest index that has reached the leader in its term.
const Message* best_ack(const Stall& stall, NodeId leader, NodeId follower) {
  const std::uint64_t term = stall.group.state_of(leader).term;
  const Message* best = nullptr;
  for (const Message& m : stall.group.messages) {
    if (m.reached(leader, follower) && m.term == term && m.acknowledges() &&
        (best == nullptr || m.log_index > best->log_index))
      best = &m;
  }
  return best;
}

std::string fate_of_append(const Stall& stall, const Message& append) {
  const NodeId leader = append.node;
  const NodeId follower = append.peer;
  const auto is_same = [&append](const Message& m) {
    return m.type == append.type && m.log_index == append.log_index;
  };
  const Found copies = stall.group.since(
      stall.from, [&](const Message& m) { return m.left(leader, follower) && is_same(m); });
  const Time first = copies ? copies.first->at : append.at;
  const Found arrived = stall.group.since(
      first, [&](const Message& m) { return m.reached(follower, leader) && is_same(m); });
  const Found rejections = stall.group.since(first, [&](const Message& m) {
    return m.left(follower, leader) && m.answers_leader() && m.success == false;
  });
  if (!arrived) return "which did not arrive";
  return rejections ? fmt::format("and got {}", evidence::count(rejections.count, "rejection"))
                    : "and has no ack of that";
}

// Rejections of appends that begin right after what the follower has acknowledged.
void explain_rejected_match(const Stall& stall, const Message& append, const Message& ack,
                            Clues& clues) {
  const NodeId follower = append.peer;
  const Found rejections = stall.group.since(ack.at, [&](const Message& m) {
    return m.left(follower, append.node) && m.answers_leader() && m.success == false;
  });
  if (append.log_index != ack.end.index || ack.term != append.term || rejections.count < kMinRounds)
    return;
  const Found snapshots =
      stall.group.find(stall.group.complete_from, ack.at, [&](const Message& m) {
        return m.reached(follower) && m.type == WireType::install_snapshot &&
               m.end.index == ack.end.index;
      });
  clues.push_back(ack.clue(
      "rejects_match", follower,
      fmt::format("{} acknowledged {} here, but has rejected {} since, although the last one "
                  "follows that very index, and names its term {}.",
                  name(follower),
                  snapshots ? snapshots.last->content() : fmt::format("index {}", ack.end.index),
                  evidence::count(rejections.count, "append"), append.log_term.value_or(0))));
}

void explain_lag(const Stall& stall, NodeId leader, NodeId follower, Clues& clues) {
  const replay::wire::Shown led = stall.group.state_of(leader);
  const Message* ack = best_ack(stall, leader, follower);
  const std::uint64_t matched = std::max(
      ack != nullptr ? ack->end.index : 0,
      stall.group.state_of(follower).term == led.term ? stall.group.state_of(follower).matched : 0);
  const Found ahead = stall.group.since(Time{}, [&](const Message& m) {
    return m.left(leader) && m.replicates() && m.term == led.term && m.end.index > matched;
  });
  if (!ahead || !stall.is_long_ago(ahead.first->at)) return;

  const Found acks = stall.group.since(
      Time{}, [&](const Message& m) { return m.left(follower) && m.acknowledges(); });
  std::string text = fmt::format("{} lags behind the leader {}, whose log reaches index {}. ",
                                 name(follower), name(leader), led.last.index);
  text += acks ? fmt::format("Its last ack was of index {}, at {}. ", acks.last->end.index,
                             seconds_text(acks.last->at))
               : "It has acknowledged no entry. ";
  const auto is_to_it = [&](const Message& m) {
    return m.left(leader, follower) && m.replicates() && m.term == led.term;
  };
  const Found appends = stall.group.since(Time{}, [&](const Message& m) {
    return is_to_it(m) && m.carries_log() && (m.end.index > matched || !m.log_index);
  });
  // The follower may have joined only later.
  const Found in_stall = stall.group.since(std::max(stall.from, ahead.first->at),
                                           [&](const Message& m) { return m.left(leader); });
  if (!appends && !in_stall) return;
  const Message& last = appends ? *appends.last : *in_stall.first;
  text += appends ? fmt::format("Here {} last sent it {}, {}.", name(leader), last.content(),
                                fate_of_append(stall, last))
                  : fmt::format("{} has sent it none of the missing entries.", name(leader));
  if (appends && acks) explain_rejected_match(stall, last, *acks.last, clues);
  if (stall.is_long_ago(last.at)) {
    const Found answers = stall.group.since(last.at, [&](const Message& m) {
      return m.reached(leader, follower) && m.answers_leader();
    });
    const Found heartbeats = stall.group.since(
        last.at, [&](const Message& m) { return is_to_it(m) && !m.carries_log(); });
    text += fmt::format(" In the {} since, it has {}sent it {} and got {}.",
                        seconds_text(stall.trace.now - last.at),
                        appends ? "retransmitted nothing, but " : "",
                        evidence::count(heartbeats.count, "heartbeat"),
                        evidence::count(answers.count, "reply", "replies"));
  }
  clues.push_back(last.clue("lagging", follower, text));
}

// A majority has the leader's log, but the commit index stays behind.
void explain_no_commit(const Stall& stall, NodeId leader, Clues& clues) {
  const replay::wire::Shown led = stall.group.state_of(leader);
  std::set<NodeId> holders{leader};
  for (const Message& m : stall.group.messages) {
    if (m.at < stall.trace.machines.at(leader).started) continue;
    if (!m.reached(leader) || !m.acknowledges() || m.term != led.term ||
        m.end.index <= led.commit_index)
      continue;
    holders.insert(m.peer);
    if (!stall.trace.is_majority(holders, leader)) continue;
    const Found announced = stall.group.since(
        m.at + stall.trace.election_timeout,
        [leader](const Message& later) { return later.left(leader) && later.commit_index; });
    if (!announced) return;
    return clues.push_back(m.clue(
        "no_commit", leader,
        fmt::format("{} leads term {}, and knows that {} have index {}, but still announces commit "
                    "index {} at {}. Its log ends with {}.",
                    name(leader), led.term, names(holders), led.commit_index + 1, led.commit_index,
                    seconds_text(announced.last->at), entry_text(led.last))));
  }
}

void explain_no_append(const Stall& stall, NodeId leader, Clues& clues) {
  const replay::wire::Shown led = stall.group.state_of(leader);
  const Found idle = stall.group.since(Time{}, [&](const Message& m) {
    return m.left(leader) && m.replicates() && m.term == led.term && m.state.last == led.last;
  });
  if (!idle || !stall.is_long_ago(idle.first->at) || stall.trace.groups.size() > 1) return;
  if (idle.last->at < stall.from) return;  // nothing shows that it led during the stall
  const auto failed = std::ranges::count_if(stall.trace.calls, [&idle](const Call& call) {
    return !call.reads && call.invoked.at > idle.first->at &&
           call.ended.phase != evidence::Operation::Phase::ok;
  });
  if (failed == 0) return;
  const Found answers = stall.group.since(idle.first->at, [leader](const Message& m) {
    return m.reached(leader) && m.answers_leader();
  });
  clues.push_back(idle.first->clue(
      "no_append", leader,
      fmt::format("{} leads term {}, but sends no entry beyond index {} from here on, while {} "
                  "failed. It last sent a heartbeat at {}, and got {}.",
                  name(leader), led.term, led.last.index,
                  evidence::count(static_cast<std::uint64_t>(failed), "write"),
                  seconds_text(idle.last->at),
                  evidence::count(answers.count, "reply", "replies"))));
}

void explain_no_resignation(const Stall& stall, NodeId node, Clues& clues) {
  const replay::wire::Shown state = stall.group.state_of(node);
  if (state.role != raft::Role::leader || !stall.trace.runs(node) ||
      !stall.trace.machines.at(node).says_it_leads)
    return;
  std::set<NodeId> heard{node};
  for (const auto& m : stall.group.messages | std::views::reverse) {
    if (!m.reached(node)) continue;
    heard.insert(m.peer);
    if (!stall.trace.is_majority(heard, node)) continue;
    if (!stall.is_long_ago(m.at + stall.trace.election_timeout)) return;
    return clues.push_back(
        m.clue("no_quorum", node,
               fmt::format("{} last heard from a majority here, and {} later still calls itself "
                           "the leader of term {}.",
                           name(node), seconds_text(stall.trace.now - m.at), state.term)));
  }
}

}  // namespace

void explain_replication(const Stall& stall, Clues& clues) {
  explain_backtracking(stall, clues);
  for (const auto& [node, server] : stall.group.servers)
    explain_no_resignation(stall, node, clues);
  const NodeId leader = stall.leader();
  if (leader == NodeId{}) return;
  explain_no_commit(stall, leader, clues);
  explain_no_append(stall, leader, clues);
  for (const auto& [node, server] : stall.group.servers) {
    const NodeId follower = node;
    const bool is_addressed =
        stall.group.since(stall.from, [&](const Message& m) { return m.left(leader, follower); })
            .count > 0;
    const bool is_member =
        is_addressed || std::ranges::contains(stall.trace.machines.at(leader).voters, node);
    if (node != leader && is_member && stall.trace.absence_of(node, leader).empty())
      explain_lag(stall, leader, node, clues);
  }
}

}  // namespace report::why
