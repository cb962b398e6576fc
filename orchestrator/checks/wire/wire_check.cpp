// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/wire/wire_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/kinds/advice.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

constexpr std::string_view kHalfMaySuffice =
    "half of the voters may be a quorum of a configuration that no message has shown";

std::string in_own_words(const node::WireMessage& message) {
  return message.quote.empty() ? "" : fmt::format(" In the server's words: {}.", message.quote);
}

Violation violation_at(Offence offence, const Cited& message, const std::string& deed,
                       std::vector<evidence::Where> lines) {
  std::string account =
      fmt::format("{} {} {}.", offence.rule->with_source(), node::node_name(message.node), deed);
  const bool is_of_one_step = offence.rule == &kEarlyAck || offence.rule == &kVoteNotDurable;
  // A power loss makes a server forget. It does not make it count a reply that has not come.
  const bool may_have_forgotten = std::ranges::contains(
      std::array{&kTwoVotes, &kTwoLeaders, &kUpToDate, &kPersistentState, &kLogsDiffer,
                 &kMissingEntry, &kTermFell, &kConflictingEntry},
      offence.rule);
  lines.insert(lines.begin(), message.where);
  return {.broken = std::move(offence),
          .account = std::move(account),
          .lines = std::move(lines),
          .seen = message.at,
          .nodes = {{message.node, message.at}},
          .misses_only_that = !may_have_forgotten,
          .is_of_one_step = is_of_one_step};
}

}  // namespace

std::string entry_text(Position entry) {
  return fmt::format("entry {} of term {}", entry.index, entry.term);
}

std::string names_of(const NodeSet& nodes) {
  return evidence::names_of_nodes(std::vector(nodes.begin(), nodes.end()));
}

std::string_view remark_on_half(Share share) {
  return share == Share::half ? ". Half of them is not a majority" : "";
}

NodeSet holders_of(std::uint64_t index, const Step& step) {
  NodeSet holders{step.event.node};
  for (const auto& [node, follower] : step.leading->followers)
    if (follower.match_index >= index) holders.insert(node);
  return holders;
}

void WireCheck::on_node(const evidence::NodeEvent& event) {
  // A report stops the run. The delay lets it show whether clients are hurt, and lets the other
  // checks finish beside a known bug, but still ends a soak of hours.
  constexpr std::chrono::minutes kDelayOfReport{5};
  if (!found_.empty() && event.at > found_.front().seen + kDelayOfReport) report_found();
  if (const Step* step = run().wire().step()) {
    on_step(*step);
    const bool has_left =
        !step->message.group.empty() && step->cluster.membership.was_removed(event.node);
    for (const Rule* rule : {&kTwoVotes, &kTermFell, &kUpToDate, &kPersistentState}) {
      if (has_left && step->message.grants_vote() && std::ranges::contains(rules_, rule))
        suspend(*rule, event.at, "a node that has left a group may have deleted its state");
    }
  }
  if (!run().wire().has_synced()) return;
  for (Violation& violation : std::exchange(awaiting_sync_[event.node], {})) {
    violation.account += fmt::format(" Its next fsync of the log was at {}.",
                                     clock(std::get<evidence::LogSynced>(event.detail).first));
    violation.lines.push_back(event.where);
    found_.push_back(std::move(violation));
  }
}

void WireCheck::report_found() {
  // A missing fsync is found at the node's next one, so not in the order of the violations.
  // If a message contradicts another node's, whatever else is wrong with it says why.
  std::ranges::stable_sort(found_, {}, [](const Violation& one) {
    const bool is_contradiction = one.missing.has_value();
    return std::pair(one.seen, is_contradiction);
  });
  for (Violation& violation : std::exchange(found_, {})) {
    date_forgetting(violation);
    report_if_decided(std::move(violation));
  }
}

// See survey/experiments.h.
void WireCheck::report_if_decided(Violation violation) {
  const Rule& rule = *violation.broken.rule;
  const RuleStatus its = status_of(rule, run().incidents().terms(), violation.broken.detail);
  if (its.is_waived_by(RuleStatus::experiment)) return suspend(rule, violation.seen, its.reason);
  if (is_about_syncs(rule.id, violation.broken.detail) || !its.may_be_misread())
    return report(std::move(violation));
  if (!question_.empty()) return;
  question_ = fmt::format(
      "{} The server seems to do that in every run, yet no experiment has shown any harm, so "
      "squall may have misread its messages. Do they mean that? If not, correct the `mapping` or "
      "the `decoder`. If they do and it is safe, say {}.",
      violation.account,
      scenario::advice::departure(run().incidents().promises().departs_from, rule.id).text());
}

// A node that may lose data in a power loss can help elect a second leader in a term, or one that
// lacks a committed entry. The policy decides whether a loss can reach the fact that was forgotten.
// Once a term has had two leaders, an index and a term no longer name one entry, and every rule
// about logs relies on that.
void WireCheck::date_forgetting(Violation& violation) const {
  const replay::wire::WireState& wire = run().wire();
  if (!violation.broken.rule->permits(by::kLostWrite) || !wire.may_have_forgotten(violation.seen)) {
    violation.missing.reset();
    return;
  }
  const raft::Time fact = violation.missing ? violation.missing->began : violation.seen;
  violation.missing = Write{std::min(fact, wire.leaderships().reused_term_began().value_or(fact))};
}

void WireCheck::decide_provisional() {
  std::set<std::pair<const Rule*, raft::NodeId>> accused;
  for (Provisional& one : std::exchange(provisional_, {})) {
    const Rule* rule = one.violation.broken.rule;
    if (one.is_cleared()) continue;
    if (one.with_half_of != nullptr) {
      with_half_.try_emplace({one.with_half_of, rule->id}, std::move(one.violation));
    } else if (accused.emplace(rule, one.violation.nodes.front().node).second) {
      found_.push_back(std::move(one.violation));
    }
  }
}

Findings WireCheck::conclude(const Ending& /*ending*/) {
  decide_provisional();
  for (auto& [node, violations] : awaiting_sync_) {
    for (Violation& violation : violations) {
      violation.account +=
          " No fsync of its log followed. If the server does not sync yet, `promises: {survives: "
          "[failover]}` leaves this rule for later.";
      found_.push_back(std::move(violation));
    }
  }
  report_found();
  if (run().offers(evidence::offer::kWire)) note_unseen_traffic();
  // A leader uses a new configuration before any message shows it. If that has one voter more or
  // less, half of the old voters can be a quorum. A committed configuration has been in a message.
  for (auto& [key, violation] : with_half_) {
    const replay::wire::Membership& members = key.first->membership;
    if (members.waits_for_commits() ||
        (status(on::kFixedMembers).applies() && !members.has_changed_since_formed())) {
      report_if_decided(std::move(violation));
    } else if (!run().wire().is_forming(violation.seen)) {
      suspend(*violation.broken.rule, violation.seen, kHalfMaySuffice);
    }
  }
  std::vector<std::string> counts;
  counts.reserve(judged_.size());
  for (const auto& [noun, count] : judged_)
    counts.push_back(evidence::count(count, noun));
  if (counts.empty()) return {.applies = false};
  return having_seen(fmt::format("{} on the wire", fmt::join(counts, ", ")), question_);
}

std::optional<Violation> WireCheck::first_violation(Offence offence, const Cited& message,
                                                    const std::string& deed, Lines more) {
  RAFT_ASSERT(offence.rule->permits(by::kDeparture));
  const bool is_first =
      reported_.emplace(offence.rule->id, offence.detail, message.node, message.incarnation).second;
  if (!is_first) return std::nullopt;
  Violation violation = violation_at(std::move(offence), message, deed, std::move(more));
  if (const std::string& group = run().wire().step()->message.group; !group.empty())
    violation.account += fmt::format(" The group was {}.", evidence::in_quotes(group));
  violation.account += in_own_words(run().wire().step()->message);
  return violation;
}

void WireCheck::broke(const Rule& rule, const Cited& message, const std::string& deed, Lines more) {
  if (auto violation = first_violation(rule, message, deed, std::move(more)))
    found_.push_back(*std::move(violation));
}

void WireCheck::broke_unless(IsCleared is_cleared, const Rule& rule, const Step& step,
                             const std::string& deed, Lines more) {
  Violation violation = violation_at(rule, Cited(step), deed, std::move(more));
  violation.account += in_own_words(step.message);
  provisional_.push_back({std::move(violation), std::move(is_cleared)});
}

void WireCheck::contradicted(const Rule& rule, const Cited& message, const std::string& deed,
                             const Cited& earlier) {
  if (auto violation = first_violation(rule, message, deed, {earlier.where})) {
    violation->missing = Write{std::min(earlier.at, message.at)};
    // The logs of two nodes are not read in the order of time, and only the later message is wrong.
    if (earlier.at > message.at) {
      violation->seen = earlier.at;
      std::ranges::reverse(violation->lines);
    }
    found_.push_back(*std::move(violation));
  }
}

void WireCheck::broke_before_sync(const Rule& rule, const Step& step, const std::string& deed,
                                  const Arrival& learned, bool may_sync_soon) {
  const bool has_restarted = learned.incarnation != step.event.incarnation;
  if ((learned.is_synced_by(step) || may_sync_soon) && status(rule).may_be_misread()) {
    if (!question_.empty()) return;
    question_ = fmt::format(
        "{} {} at {}, when nothing that it had written since the request seemed durable. No power "
        "loss could test that on this kind. Does it sync after the write, and sync the folder "
        "after a rename? If it recovers such data in another way, say {}.",
        node::node_name(step.event.node), deed, clock(step.event.at),
        scenario::advice::departure(run().incidents().promises().departs_from, rule.id).text());
    return;
  }
  if (learned.is_synced_by(step)) {
    return broke(
        rule, Cited(step),
        fmt::format("{} at {}, when a power loss would have left nothing that it had written since "
                    "the request arrived at {}. Its fsync came before the write, was of another "
                    "file, or missed bytes in a buffer. Or it has renamed the file into place, "
                    "and has not synced the folder. `promises: {{survives: [failover]}}` leaves "
                    "this rule for later",
                    deed, clock(step.event.at), clock(learned.at)),
        {learned.where});
  }
  const std::string whole = fmt::format(
      "{} at {}, without an fsync of a file since the request arrived at {}{}. Persistent state is "
      "\"updated "
      "on stable storage before responding to RPCs\"",
      deed, clock(step.event.at), clock(learned.at), has_restarted ? ", before its restart" : "");
  if (auto violation = first_violation({rule, has_restarted ? "after a restart" : ""}, Cited(step),
                                       whole, {learned.where}))
    awaiting_sync_[step.event.node].push_back(*std::move(violation));
}

void WireCheck::broke_without_quorum(const Rule& rule, const Step& step, const NodeSet& nodes,
                                     const std::string& deed, Lines more,
                                     const std::string& further_sentences, IsCleared is_cleared) {
  const Share share = share_of(nodes, step);
  RAFT_ASSERT(share < Share::majority);
  std::vector<std::string> voters;
  for (const NodeSet& configuration : run().wire().configurations(step))
    voters.push_back(names_of(configuration));
  const std::string whole =
      fmt::format("{} only {}. The voters were {}{}{}", deed, names_of(nodes),
                  fmt::join(voters, ", or else "), remark_on_half(share), further_sentences);
  if (const replay::wire::MemberList* named = run().wire().named_voters(step)) {
    more.push_back(named->where);
    is_cleared = [this, own = *named, nodes, otherwise = std::move(is_cleared)] {
      return (otherwise && otherwise()) ||
             replay::wire::may_be_quorum_after(own, nodes, run().incidents().member_lists());
    };
  }
  if (is_cleared) {
    broke_unless(std::move(is_cleared), rule, step, whole, std::move(more));
    if (share != Share::minority) provisional_.back().with_half_of = &step.cluster;
    return;
  }
  if (share == Share::minority) return broke(rule, Cited(step), whole, std::move(more));
  // A server may resize one of its groups at any time.
  if (!step.message.group.empty()) return suspend(rule, step.event.at, kHalfMaySuffice);
  Violation violation = violation_at(rule, Cited(step), whole, std::move(more));
  violation.account += in_own_words(step.message);
  with_half_.try_emplace({&step.cluster, rule.id}, std::move(violation));
}

Share WireCheck::share_of(const NodeSet& nodes, const Step& step) const {
  const bool may_have_changed =
      step.cluster.membership.has_changed_since_formed() || run().wire().hides_changes(step);
  const bool may_have_lost_a_change =
      may_have_changed && run().wire().may_have_forgotten(step.event.at);
  if (may_have_lost_a_change) return Share::unknown;
  return replay::wire::share_of(nodes, run().wire().configurations(step));
}

Share WireCheck::share_with(std::uint64_t index, const Step& step) const {
  const bool shows_replies = step.cluster.has_acknowledgements || run().wire().is_built_in();
  if (!shows_replies || step.leading->lacks_match_index) return Share::unknown;
  return share_of(holders_of(index, step), step);
}

bool WireCheck::judges_quorum(const Rule& rule, const Step& step, Share share) {
  if (share != Share::unknown) return judges(rule, step.event.at);
  // The rules about quorums apply to a cluster that has formed.
  if (run().wire().is_forming(step.event.at)) return false;
  if (step.server.is_blind) return judges(rule, step.event.at, kUndecoded);
  const bool knows_voters = share_of({}, step) != Share::unknown;
  return judges(rule, step.event.at, knows_voters ? kFieldMissing : "the voters were not known");
}

bool WireCheck::judges_syncs(const Rule& rule, const Step& step) {
  if (!is_owed(rule)) return false;
  if (step.server.is_blind) return judges(rule, step.event.at, kUndecoded);
  if (status(rule).is_left_to_experiment())
    return judges(rule, step.event.at, "a power loss just after such a reply did no harm");
  return judges(rule, step.event.at, step.server.sees_syncs ? "" : "no fsyncs could be seen");
}

void WireCheck::note_unseen_traffic() {
  const replay::wire::WireState& wire = run().wire();
  const bool is_mute = wire.totals().messages == 0 && run().incidents().nodes() > 1;
  for (const Rule* rule : rules_) {
    ledger().list(*rule);
    if (is_mute) suspend(*rule, run().incidents().start(), "no Raft message was decoded");
  }
}

}  // namespace checks::from_wire
