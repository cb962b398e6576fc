// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/wire/quorum_answers.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

constexpr std::size_t kKeptNoticesOfNode = 1000;
// A request that is never answered stays open for the rest of the run.
constexpr std::size_t kMaxRevocableWrites = 1000;

}  // namespace

QuorumAnswers::NamedWrite& QuorumAnswers::write_named(const std::string& name) {
  NamedWrite& write = writes_[name];
  write.generation = generation_;
  return write;
}

void QuorumAnswers::on_node(const evidence::NodeEvent& event) {
  WireCheck::on_node(event);
  Machine& machine = machines_[event.node];
  if (const auto* synced = std::get_if<evidence::LogSynced>(&event.detail))
    machine.syncs.emplace_back(synced->first, event.at);
  const Step* step = run().wire().step();
  if (step == nullptr) return;
  machine.heard_at = event.at;
  machine.sees_syncs = step->server.sees_syncs;
  has_other_voters_ =
      has_other_voters_ || !step->message.group.empty() ||
      (!run().wire().is_forming(event.at) && step->cluster.membership.has_changed_since_formed());
  const std::optional<Position> end = replay::wire::end_of(step->message);
  if (!step->wire.is_sent && step->message.is_append() && step->message.commit_index && end) {
    machine.notices.try_emplace({step->message.term, *step->message.commit_index},
                                Notice{event.at, *end, step->message.entries.empty()});
    keep_latest(machine.notices, kKeptNoticesOfNode);
  }
  on_entries(*step);
  follow_requests(*step);
}

// Replies may come in any order, so a rejection voids a copy only if all open requests get one.
void QuorumAnswers::follow_requests(const Step& step) {
  const node::WireMessage& message = step.message;
  OpenRequests& open = machines_[step.event.node].open[step.wire.peer];
  if (!step.wire.is_sent && message.replicates()) {
    ++open.unanswered;
    open.term = std::max(open.term, message.term);
  }
  if (!step.wire.is_sent || !message.answers_leader() || open.unanswered == 0) return;
  const bool rejects_as_stale = message.success == false && message.term > open.term;
  open.may_be_accepted = open.may_be_accepted || !rejects_as_stale;
  if (--open.unanswered > 0) return;
  for (const std::string& name : open.new_writes) {
    if (const auto write = writes_.find(name); write != writes_.end() && !open.may_be_accepted)
      write->second.copies.erase({step.event.node, step.wire.peer});
  }
  open = {};
}

void QuorumAnswers::on_entries(const Step& step) {
  replay::wire::for_each_entry(step.message, [&](Position at, const node::WireEntry& entry) {
    if (entry.write.empty()) return;
    NamedWrite& write = write_named(entry.write);
    const raft::NodeId node = step.event.node;
    // A leader has had its copy for some time when it sends it.
    const raft::Time since = step.wire.is_sent ? raft::Time{} : step.event.at;
    const bool is_own = step.wire.is_sent && at.term == step.message.term;
    if (is_own && (!write.sent || step.event.at < write.sent->at)) {
      write.sent = Cited(step);
      write.entry = at;
    }
    const auto is_of_node = [node](const auto& copy) { return copy.first.first == node; };
    const bool is_passed_on = step.wire.is_sent && !is_own;
    if (is_passed_on && std::ranges::any_of(write.copies, is_of_node)) return;
    const raft::NodeId sender = step.wire.is_sent ? node : step.wire.peer;
    const bool is_new = write.copies.try_emplace({node, sender}, since).second;
    std::vector<std::string>& revocable = machines_[node].open[sender].new_writes;
    if (is_new && !step.wire.is_sent && revocable.size() < kMaxRevocableWrites)
      revocable.push_back(entry.write);
  });
}

void QuorumAnswers::on_operation(const evidence::Operation& operation) {
  using Phase = evidence::Operation::Phase;
  if (!node::is_of_register(operation.op)) return;
  const bool is_read = operation.op == node::OpKind::get;
  if (operation.phase == Phase::invoke) {
    const std::string& name = open_[operation.client] =
        is_read ? "" : node::write_named_in(operation.value);
    if (name.empty()) return;
    ++write_named(name).invocations;
    write_named(name).invoked_at = operation.at;
    write_named(name).value = operation.value.substr(0, operation.value.find(name) + name.size());
    return;
  }
  const bool is_mismatch = operation.op == node::OpKind::cas && !operation.swapped;
  if (operation.phase != Phase::ok || is_mismatch) return;
  const auto found =
      writes_.find(is_read ? node::write_named_in(operation.value) : open_[operation.client]);
  if (found == writes_.end()) return;
  std::optional<Answer>& first = is_read ? found->second.read : found->second.acknowledged;
  if (first) return;
  found->second.generation = generation_;
  first = {evidence::request_name(operation.client, operation.request), operation.node,
           operation.at, operation.where};
}

// All lines that precede an answer have been read by the call after the next.
void QuorumAnswers::settle(const replay::Horizon& /*horizon*/) {
  std::erase_if(writes_, [this](const auto& named) {
    const bool is_settled = named.second.generation + 1 < generation_;
    if (is_settled) judge(named.second);
    return is_settled;
  });
  ++generation_;
  raft::Time oldest = raft::Time::max();
  for (const auto& [name, write] : writes_) {
    if (write.invocations > 0) oldest = std::min(oldest, write.invoked_at);
  }
  for (auto& [node, machine] : machines_) {
    while (machine.syncs.size() > 1 && machine.syncs[1].second < oldest)
      machine.syncs.pop_front();
  }
}

void QuorumAnswers::judge_answers() {
  std::vector<std::pair<std::string, NamedWrite>> all(writes_.begin(), writes_.end());
  std::ranges::stable_sort(all, {}, [](const auto& named) { return named.second.invoked_at; });
  for (const auto& [name, write] : all)
    judge(write);
  writes_.clear();
}

void QuorumAnswers::judge(const NamedWrite& write) {
  const replay::wire::WireState& wire = run().wire();
  if (write.invocations != 1 || !write.sent) return;
  const bool knows_voters = !has_other_voters_ && status(on::kFixedMembers).applies();
  const bool sees_all = wire.totals().undecoded == 0;
  const std::string_view obstacle = !sees_all       ? kUndecoded
                                    : !knows_voters ? "the voters may have changed"
                                                    : "";
  for (const bool is_read : {false, true}) {
    const std::optional<Answer>& answer = is_read ? write.read : write.acknowledged;
    const Rule& rule = is_read ? kUncommittedRead : kEarlyReply;
    if (!answer || !is_owed(rule) || !judges(rule, answer->at, obstacle)) continue;
    NodeSet holders;
    for (const auto& [nodes, since] : write.copies) {
      if (since <= answer->at) holders.insert(nodes.first);
    }
    RAFT_ASSERT(holders.contains(write.sent->node));
    const Share share = replay::wire::share_of(holders, {wire.first_voters()});
    if (share == Share::majority) {
      if (!is_read) judge_own_copy(write, holders);
      continue;
    }
    accuse(rule, write, *answer,
           fmt::format("{} {} at {}. Only {} had that write then, as {}. The voters were {}{}.{}",
                       is_read ? "answered the read " + answer->operation + " with"
                               : "acknowledged the write " + answer->operation + " of",
                       evidence::in_quotes(write.value), clock(answer->at), names_of(holders),
                       entry_text(write.entry), names_of(wire.first_voters()),
                       remark_on_half(share), successor_text(write, *answer)));
    return;
  }
}

// Dissertation, 10.2.1: a leader may sync while it replicates, but counts itself only afterwards.
void QuorumAnswers::judge_own_copy(const NamedWrite& write, const NodeSet& holders) {
  const Answer& answer = write.acknowledged.value();
  const raft::NodeId leader = write.sent.value().node;
  const Machine& machine = machines_[leader];
  NodeSet others = holders;
  others.erase(leader);
  const bool needs_own_copy =
      replay::wire::share_of(others, {run().wire().first_voters()}) != Share::majority;
  const bool knows_syncs = status(on::kSurvivingPowerLoss).applies() && machine.sees_syncs &&
                           machine.heard_at > answer.at && !machine.syncs.empty();
  const auto may_cover_it = [&](const auto& period) {
    return period.first <= answer.at && period.second >= write.invoked_at;
  };
  if (!needs_own_copy || !knows_syncs || std::ranges::any_of(machine.syncs, may_cover_it)) return;
  accuse({kEarlyReply, std::string(kBeforeLeadersSync)}, write, answer,
         fmt::format("acknowledged the write {} of {} at {}. Only {} had that write then, and the "
                     "leader {} had not synced its log since the request at {}. It has counted its "
                     "own copy before that was durable.",
                     answer.operation, evidence::in_quotes(write.value), clock(answer.at),
                     names_of(holders), node::node_name(leader), clock(write.invoked_at)));
}

std::string QuorumAnswers::successor_text(const NamedWrite& write, const Answer& answer) {
  const raft::NodeId author = write.sent.value().node;
  const auto& notices = machines_[author].notices;
  const auto found = std::ranges::find_if(notices, [&](const auto& one) {
    const auto& [commit, notice] = one;
    return commit.term > write.entry.term && commit.index >= write.entry.index &&
           notice.at <= answer.at;
  });
  if (found == notices.end()) return {};
  const auto& [commit, notice] = *found;
  const std::string why =
      notice.end.index < write.entry.index
          ? fmt::format("That append ends at index {}, and a follower must commit no further",
                        notice.end.index)
      : notice.is_empty
          ? fmt::format(
                "That append had no entries, and counts only if the log has {}. If it "
                "has, the committed entry {} is another one than the client's",
                entry_text(notice.end), write.entry.index)
          : fmt::format("The committed entry {} may have been another one", write.entry.index);
  return fmt::format(" At {} {} had got the commit index {} from the leader of term {}. {}.",
                     clock(notice.at), node::node_name(author), commit.index, commit.term, why);
}

// One violation for each rule will do: a server that does this once does it all the time.
void QuorumAnswers::accuse(Offence offence, const NamedWrite& write, const Answer& answer,
                           const std::string& deed) {
  if (!accused_.emplace(offence.rule, offence.detail).second) return;
  // A leader answers before it announces a wrong commit, but that is the mistake, and goes first.
  report_found();
  std::string account =
      fmt::format("{} {} {}", offence.rule->with_source(), node::node_name(answer.node), deed);
  report_if_decided({.broken = std::move(offence),
                     .account = std::move(account),
                     .lines = {answer.where, write.sent.value().where},
                     .seen = answer.at,
                     .nodes = {{answer.node, answer.at}},
                     .needs_whole_evidence = true,
                     .misses_only_that = true,
                     .is_of_one_step = true});
}

}  // namespace checks::from_wire
