// SPDX-License-Identifier: Apache-2.0
// Why no election ends, or why they never stop.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/why/why.h"

namespace report::why {
namespace {

// One attempt of a candidate, up to its next step.
struct Round {
  const Message* request = nullptr;
  std::set<NodeId> asked{};
  std::set<NodeId> answered{};
  std::set<NodeId> granted{};
  const Message* won = nullptr;   // the reply that completed a majority
  const Message* next = nullptr;  // that ended the round

  bool is_pre_vote() const { return request->type == WireType::pre_vote; }
  bool has(const Message& m) const {
    return m.type == request->type && m.term == request->term && !asked.contains(m.peer);
  }
  bool is_answered_by(const Message& m) const {
    return is_pre_vote() ? m.type == WireType::pre_vote_reply
                         : m.type == WireType::request_vote_reply && m.term == request->term;
  }
  bool is_repeated() const {
    return next != nullptr && next->asks_for_vote() &&
           (!is_pre_vote() || next->type == WireType::pre_vote);
  }
};

std::vector<Round> rounds_of(const Stall& stall, NodeId node) {
  const Time from = std::max(stall.from, stall.trace.machines.at(node).started);
  std::vector<Round> rounds;
  for (const Message& m : stall.group.messages) {
    if (m.node != node || m.at < from) continue;
    Round* open = rounds.empty() || rounds.back().next != nullptr ? nullptr : &rounds.back();
    if (m.is_sent && m.asks_for_vote()) {
      const bool is_new = open == nullptr || !open->has(m);
      if (is_new && open != nullptr) open->next = &m;
      if (is_new) rounds.push_back({.request = &m, .answered = {node}, .granted = {node}});
      rounds.back().asked.insert(m.peer);
    } else if (open == nullptr) {
      continue;
    } else if (m.state.role == raft::Role::leader || m.state.role == raft::Role::follower) {
      open->next = &m;
    } else if (!m.is_sent && open->is_answered_by(m)) {
      open->answered.insert(m.peer);
      if (m.success == true) open->granted.insert(m.peer);
      if (open->won == nullptr && stall.trace.is_majority(open->granted, node)) open->won = &m;
    }
  }
  return rounds;
}

// Returns whether the candidate had its majority and did not use it.
bool explain_unused_majority(const Stall& stall, NodeId node, std::vector<Round> rounds,
                             Clues& clues) {
  const auto wait_of = [&stall](const Round& round) {
    return (round.next != nullptr ? round.next->at : stall.trace.now) - round.won->at;
  };
  const auto is_slow = [&](const Round& round) {
    return wait_of(round) > stall.trace.election_timeout;
  };
  std::erase_if(rounds, [&](const Round& round) {
    return round.won == nullptr || (!round.is_repeated() && !is_slow(round));
  });
  // Once, the last reply may have come just as the timer fired.
  if (rounds.empty() || (rounds.size() == 1 && !is_slow(rounds.front()))) return false;
  const Round& first = rounds.front();
  std::string text = fmt::format(
      "{} had a majority of {} ({}), but did not {} {}.", name(node),
      first.is_pre_vote() ? "pre-votes" : fmt::format("votes in term {}", first.request->term),
      names(first.granted), first.is_pre_vote() ? "ask for votes" : "send anything as leader",
      first.is_repeated() ? "before it began anew, " + seconds_text(wait_of(first)) + " later"
                          : "in the next " + seconds_text(wait_of(first)));
  if (rounds.size() > 1) text += fmt::format(" That happened {} times.", rounds.size());
  for (const NodeId voter : stall.trace.machines.at(node).voters) {
    const std::string absence = stall.trace.absence_of(voter, node);
    if (!first.answered.contains(voter))
      text += fmt::format(" {} had not answered{}.", name(voter),
                          absence.empty() ? "" : ", and is " + absence);
  }
  clues.push_back(first.won->clue(first.is_pre_vote() ? "won_pre_vote" : "won_vote", node, text));
  return true;
}

std::string answers_of_voter(const Stall& stall, NodeId voter, const Message& first_request) {
  const NodeId candidate = first_request.node;
  if (const std::string absence = stall.trace.absence_of(voter, candidate); !absence.empty())
    return "is " + absence;
  const Found requests = stall.group.since(first_request.at, [&](const Message& m) {
    return m.reached(voter, candidate) && m.asks_for_vote();
  });
  const Found replies = stall.group.since(first_request.at, [&](const Message& m) {
    return m.left(voter, candidate) && m.answers_candidate();
  });
  if (!requests) return "received no request";
  if (!replies) {
    const bool is_own_voter = std::ranges::contains(stall.trace.machines.at(voter).voters, voter);
    return fmt::format("received {} and answered none{}",
                       evidence::count(requests.count, "request"),
                       is_own_voter ? "" : ", and does not list itself as a voter");
  }
  if (replies.last->success == true) return "last granted it";
  const replay::wire::Shown& state = replies.last->state;
  return fmt::format("last denied it in term {}, with a log up to {}{}", state.term,
                     entry_text(state.last),
                     state.voted_for == NodeId{} ? "" : " and a vote for " + name(state.voted_for));
}

void explain_lost_rounds(const Stall& stall, NodeId node, const std::vector<Round>& rounds,
                         Clues& clues) {
  const Message& first = *rounds.front().request;
  std::vector<std::string> answers;
  for (const NodeId voter : stall.trace.machines.at(node).voters) {
    if (voter != node) answers.push_back(name(voter) + ' ' + answers_of_voter(stall, voter, first));
  }
  clues.push_back(
      first.clue("votes_missing", node,
                 fmt::format("{} asked for {} {}, with a log up to {}, and does not lead: {}.",
                             name(node), rounds.back().is_pre_vote() ? "pre-votes" : "votes",
                             evidence::count(rounds.size(), "time"),
                             entry_text(rounds.back().request->end), fmt::join(answers, "; "))));
}

// Figure 2: whoever sees a higher term adopts it, in a denied pre-vote too.
void explain_ignored_term(const Stall& stall, NodeId node, Clues& clues) {
  const Time from = std::max(stall.from, stall.trace.machines.at(node).started);
  const Found asked = stall.group.since(
      from, [node](const Message& m) { return m.left(node) && m.asks_for_vote(); });
  if (!asked) return;
  const Message& last = *asked.last;
  // A pre-vote may name the next term, and a grant repeats that.
  const Found denials = stall.group.find(from, last.at, [&](const Message& m) {
    return m.reached(node) && m.answers_candidate() && m.success == false && m.term > last.term;
  });
  if (denials.count < 2 || last.at - denials.first->at < stall.trace.election_timeout) return;
  clues.push_back(denials.first->clue(
      "ignores_term", node,
      fmt::format(
          "{} got {} with a higher term, first term {} from {}, and did not adopt it: at {} "
          "it still asks for {} in term {}.",
          name(node), evidence::count(denials.count, "denial"), denials.first->term,
          name(denials.first->peer), seconds_text(last.at),
          last.type == WireType::pre_vote ? "pre-votes" : "votes", last.term)));
}

void explain_no_campaign(const Stall& stall, NodeId node, Clues& clues) {
  const Machine& machine = stall.trace.machines.at(node);
  const Found led = stall.group.since(
      Time{}, [node](const Message& m) { return m.node == node && m.replicates(); });
  if (!led || !std::ranges::contains(machine.voters, node)) return;
  const Time alone = std::max(led.last->at, machine.started);
  const Found asked = stall.group.since(
      alone, [node](const Message& m) { return m.left(node) && m.asks_for_vote(); });
  if (asked || !stall.is_long_ago(alone + stall.trace.election_timeout)) return;
  const Found denials = stall.group.since(alone, [node](const Message& m) {
    return m.left(node) && m.answers_candidate() && m.success == false;
  });
  clues.push_back(led.last->clue(
      "no_campaign", node,
      fmt::format(
          "{} has had no leader for {} from here, and the wire shows no vote request of it{}.",
          name(node), seconds_text(stall.trace.now - led.last->at),
          denials
              ? fmt::format(". It denied {} meanwhile", evidence::count(denials.count, "request"))
              : "")));
}

void explain_raised_terms(const Stall& stall, Clues& clues) {
  std::map<NodeId, std::vector<const Message*>> raises;
  std::uint64_t highest = 0;
  std::uint64_t before = 0;
  for (const Message& m : stall.group.messages) {
    if (!m.is_sent || m.state.sent_term <= highest) continue;
    if (m.at >= stall.from && highest > 0) raises[m.node].push_back(&m);
    highest = m.state.sent_term;
    if (raises.empty()) before = highest;
  }
  const auto most =
      std::ranges::max_element(raises, {}, [](const auto& one) { return one.second.size(); });
  if (most == raises.end() || highest - before < 2) return;
  const NodeId node = most->first;
  const Message& first = *most->second.front();
  const Found pre_votes = stall.group.since(stall.from, [node](const Message& m) {
    return m.left(node) && m.type == WireType::pre_vote;
  });
  const Found heard = stall.group.since(
      first.at, [node](const Message& m) { return m.reached(node) && m.replicates(); });
  clues.push_back(first.clue(
      "raises_term", node,
      fmt::format("The term rose from {} to {}. {} raised it {}, first to {}, {}; {} of a leader "
                  "reached it since.",
                  before, highest, name(node), evidence::count(most->second.size(), "time"),
                  first.term, pre_votes ? "after pre-votes" : "without a pre-vote",
                  evidence::count(heard.count, "message"))));
}

// A node that is cut off from the majority cannot win, and that needs no explanation.
bool can_win(const Stall& stall, NodeId node) {
  std::set<NodeId> present;
  for (const auto& [peer, machine] : stall.trace.machines) {
    if (stall.trace.absence_of(peer, node).empty()) present.insert(peer);
  }
  return present.contains(node) && stall.trace.is_majority(present, node);
}

}  // namespace

void explain_elections(const Stall& stall, Clues& clues) {
  const bool has_leader = stall.leader() != NodeId{};
  for (const auto& [node, server] : stall.group.servers) {
    if (!can_win(stall, node)) continue;
    const std::vector<Round> rounds = rounds_of(stall, node);
    if (explain_unused_majority(stall, node, rounds, clues) || has_leader) continue;
    explain_ignored_term(stall, node, clues);
    // A candidate that has since led, or followed a leader, was not left without votes.
    const auto is_settled = [](const Round& round) {
      return round.next != nullptr && round.next->replicates();
    };
    if (!rounds.empty() && !is_settled(rounds.back()) &&
        stall.is_long_ago(rounds.front().request->at))
      explain_lost_rounds(stall, node, rounds, clues);
    if (!stall.trace.has_fault(node)) explain_no_campaign(stall, node, clues);
  }
  explain_raised_terms(stall, clues);
}

}  // namespace report::why
