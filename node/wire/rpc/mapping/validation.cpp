// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/validation.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/wire/rpc/mapping/call_types.h"
#include "node/wire/rpc/mapping/chosen_candidate.h"
#include "node/wire/rpc/mapping/guess.h"
#include "node/wire/rpc/mapping/reply_outcome.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

using enum WireType;

class Examiner {
 public:
  Examiner(RpcSpec given, const std::vector<ObservedCall>& calls, const ShownByValues& shown)
      : trial_{std::move(given)}, given_(trial_.spec.mapping), calls_(calls) {
    for (const auto& [type, roles] : shown.mapping)
      trial_.spec.mapping[type].insert(roles.begin(), roles.end());
    trial_.spec.confirmed.denials = shown.denials;
  }

  Validation run() {
    const CallTypes types = assign_types(trial_.spec, calls_);
    trial_.questions = types.questions;
    trial_.spec.ignore.append_range(types.receipts);
    for (const auto& [type, shape] : types.shapes) {
      Guess guess = guess_rule(type, shape, trial_.spec.mapping[std::string(name_of(type))]);
      rules_.emplace(type, std::move(guess.rule));
      trial_.questions.append_range(guess.questions);
    }
    trial_.has_seen_raft =
        std::ranges::any_of(rules_, [](const auto& rule) { return !is_reply(rule.first); });
    trial_.has_seen_leader = rules_.contains(append_entries) || rules_.contains(heartbeat);
    for (const auto& [type, shape] : types.shapes)
      note_open_roles(rules_.at(type), shape);
    if (trial_.questions.empty()) test_rules();
    confirm_replies();
    for (const auto& [type, rule] : rules_) {
      CallRule::Roles& roles = trial_.spec.mapping[std::string(name_of(type))];
      roles = given_[std::string(name_of(type))];
      for (const auto& [role, text] : rule.roles())
        roles[role] = text;
    }
    return std::move(trial_);
  }

 private:
  struct Seen {
    const ObservedCall& observed;
    const CallRule& rule;
    const Tree& body;
    std::int64_t term;
  };

  // Of one group, since each has a log of its own.
  std::vector<Seen> seen(std::initializer_list<WireType> types) {
    std::vector<Seen> found;
    for (const ObservedCall& one : calls_) {
      for (const WireType type : types) {
        const auto rule = rules_.find(type);
        if (rule == rules_.end() || !matches(rule->second.call, one.call.name) ||
            !one.call.has_content())
          continue;
        if (const Selector& group = rule->second.group; group.is_mapped()) {
          if (!group_) group_ = one.call.body.text_at(group.path);
          if (group_ != one.call.body.text_at(group.path)) continue;
        }
        found.push_back(
            {one, rule->second, one.call.body, rule->second.term.number(one.call.body)});
      }
    }
    return found;
  }

  bool is_given(WireType type, Role role) {
    return given_[std::string(name_of(type))].contains(std::string(name_of(role)));
  }

  // A message may really lack these, so this is no question.
  void note_open_roles(const CallRule& rule, const Shape& shape) {
    std::vector<Role> needed;
    if (rule.type == request_vote || rule.type == pre_vote)
      needed = {Role::log_index, Role::log_term};
    if (rule.type == append_entries) needed = {Role::log_index, Role::log_term, Role::commit_index};
    if (rule.type == append_entries_reply && shape.request_name.empty()) needed = {Role::log_index};
    std::vector<std::string> open;
    for (const Role role : needed) {
      if (!rule[role].is_mapped() && !is_given(rule.type, role))
        open.push_back(fmt::format("{}: FIELD", name_of(role)));
    }
    const Shape::Field* entries = shape.find(rule.entries.path);
    if (entries != nullptr && !entries->values.front().is_zero() &&
        !rule.entry_content.is_mapped() && !is_given(rule.type, Role::entry_content))
      open.emplace_back("entry_content: FIELD");
    if (open.empty()) return;
    trial_.has_open_roles = true;
    trial_.notes.push_back(fmt::format(
        "Some rules cannot be checked, because fields of {} are not mapped. If it has them, add "
        "`mapping: {{{}: {{{}}}}}` under `wire`.",
        shape.text(), name_of(rule.type), fmt::join(open, ", ")));
  }

  // What the user has mapped is their decision.
  void doubt(WireType type, Role role, const std::string& contradiction) {
    const std::string field = rules_.at(type)[role].text();
    const std::string text = fmt::format("Is `{}` the {} of {}? {}", field, name_of(role),
                                         rules_.at(type).call, contradiction);
    if (is_given(type, role)) return trial_.notes.push_back(text);
    trial_.questions.push_back(question_on(
        type, name_of(role), text + " If it is, the server has a bug, which the runs will show.",
        field.empty() ? "FIELD" : field));
  }

  // Nobody gives such a name another meaning. If its values are odd, the runs will show the bug.
  bool has_name_of_figure_2(WireType type, Role role, std::string_view letters) const {
    return letters_of(leaf_of(rules_.at(type)[role].path)) == letters;
  }

  void leave_out(WireType type, std::initializer_list<Role> roles) {
    for (const Role role : roles)
      if (rules_.contains(type) && !is_given(type, role)) rules_.at(type)[role] = {};
  }

  static void fit(Selector& selector, std::int64_t offset) {
    if (!selector.has_offset) selector.offset = offset;
  }

  void test_rules() {
    fit_terms();
    test_terms();
    test_kinds_of_votes();
    find_chosen_candidate();
    demand_reply(request_vote);
    test_outcomes(request_vote_reply, "No vote was granted, and yet a leader was elected.");
    test_outcomes(append_entries_reply, "Most appends were rejected in a run without faults.");
    if (fit_previous_index()) {
      demand_reply(append_entries);
      test_acknowledgements();
      test_entries();
      fit_commit_index(append_entries);
      fit_commit_index(heartbeat);
      fit_last_index();
      fit_match_index();
      return;
    }
    for (const WireType type : {request_vote, pre_vote, append_entries, heartbeat})
      leave_out(type, {Role::log_index, Role::log_term, Role::commit_index});
    leave_out(append_entries_reply, {Role::log_index});
  }

  // The quiet run has shown what these replies mean: they have elected a leader, and let it commit.
  void confirm_replies() {
    ConfirmedReplies& confirmed = trial_.spec.confirmed;
    for (const auto& [type, rule] : rules_) {
      if (!is_reply(type)) continue;
      if (is_given(type, Role::success)) confirmed.stated.emplace(name_of(type));
      for (const Seen& reply : seen({type}))
        if (rule.success.holds(reply.body)) confirmed.remarks.merge(remarks_in(reply.body));
    }
  }

  // A founder may lead term 0, which to the checks means "none".
  void fit_terms() {
    const std::vector<Seen> appends = seen({append_entries, heartbeat});
    const auto is_early = [](const Seen& one) { return one.rule.term.raw(one.body) <= 0; };
    // Nobody may have won that term. A negative one only asks whether a peer is up.
    const auto is_early_vote = [](const Seen& one) {
      const Tree* term = one.body.find(one.rule.term.path);
      return term != nullptr && term->integer() == 0 && !one.rule.pre_vote.holds(one.body);
    };
    if (std::ranges::none_of(appends, is_early) &&
        std::ranges::none_of(seen({request_vote}), is_early_vote))
      return;
    for (auto& [type, rule] : rules_)
      for (Selector* term : {&rule.term, &rule.log_term, &rule.entry_term})
        fit(*term, term->is_mapped() ? 1 : 0);
  }

  // Only a node that has campaigned in a term leads it.
  void test_terms() {
    std::set<std::pair<std::int64_t, raft::NodeId>> campaigns;
    for (const Seen& vote : seen({request_vote}))
      if (vote.observed.is_sent) campaigns.emplace(vote.term, vote.observed.node);
    for (const WireType type : {append_entries, heartbeat}) {
      std::map<std::int64_t, std::set<raft::NodeId>> senders;
      for (const Seen& one : seen({type}))
        if (one.observed.is_sent) senders[one.term].insert(one.observed.node);
      if (senders.empty()) continue;
      const auto& [first_term, first] = *senders.begin();
      trial_.has_seen_second_election |=
          !campaigns.empty() && campaigns.rbegin()->first > first_term;
      const auto has_campaigned = [&, term = first_term](raft::NodeId node) {
        return campaigns.contains({term, node});
      };
      const bool is_candidates_term = std::ranges::any_of(
          campaigns, [&senders](const auto& one) { return senders.contains(one.first); });
      if (!is_candidates_term && !campaigns.empty() && campaigns.begin()->first > first_term &&
          senders.size() > 1)
        doubt(type, Role::term, "No candidate had any of its values as its term.");
      if (first.size() > 1 && !std::ranges::all_of(first, has_campaigned))
        doubt(type, Role::term,
              "Several nodes sent this call in one term. If it is not a leader's, list it under "
              "`ignore`.");
    }
  }

  // A pre-vote that is taken for a vote makes every voter seem to vote twice.
  void test_kinds_of_votes() {
    if (is_given(request_vote, Role::pre_vote)) return;
    std::map<std::tuple<raft::NodeId, raft::NodeId, std::int64_t>, const Tree*> firsts;
    for (const Seen& vote : seen({request_vote})) {
      if (!vote.observed.is_sent || vote.rule.pre_vote.is_mapped()) continue;
      // The real vote has the term of its pre-vote, or the next one.
      for (const std::int64_t term : {vote.term, vote.term - 1}) {
        const auto first = firsts.find({vote.observed.node, vote.observed.peer, term});
        const std::string flag = first == firsts.end() ? "" : difference(*first->second, vote.body);
        if (flag.empty()) continue;
        return trial_.questions.push_back(question_on(
            request_vote, name_of(Role::pre_vote),
            fmt::format("Does `{}` mark a pre-vote? It differs between two {} of one candidate. If "
                        "not, the answer is `none`.",
                        flag, vote.rule.call),
            flag));
      }
      firsts.try_emplace({vote.observed.node, vote.observed.peer, vote.term}, &vote.body);
    }
  }

  // The first field that differs, and that nothing explains.
  std::string difference(const Tree& one, const Tree& other) const {
    const CallRule& rule = rules_.at(request_vote);
    for (const auto& [first, second] : {std::pair(&one, &other), std::pair(&other, &one)}) {
      for (const auto& [path, value] : fields_of(*first)) {
        const bool may_be_flag = value->kind != Tree::Kind::number || value->number <= 2;
        if (may_be_flag && !value->is_zero() && !raft_name_of(path) && !names_a_detail(path) &&
            path != trial_.spec.id_field && path != rule.term.path && path != rule.log_index.path &&
            path != rule.log_term.path && second->text_at(path) != value->shown())
          return path;
      }
    }
    return {};
  }

  void find_chosen_candidate() {
    if (!rules_.contains(request_vote) || !rules_.contains(request_vote_reply)) return;
    const Selector& term = rules_.at(request_vote).term;
    const Selector& success = rules_.at(request_vote_reply).success;
    if (!success.is_mapped() || success.is_constant()) return;
    std::set<std::pair<raft::NodeId, std::int64_t>> reigns;
    for (const Seen& one : seen({append_entries, heartbeat}))
      if (one.observed.is_sent) reigns.emplace(one.observed.node, one.term);
    std::map<std::int64_t, WonElection> won;
    for (const Seen& reply : seen({request_vote_reply})) {
      const auto& request = reply.observed.call.request;
      if (reply.observed.is_sent || !request) continue;
      const std::int64_t asked_in = term.number(request->body);
      if (!reigns.contains({reply.observed.node, asked_in})) continue;
      won[asked_in].request = &request->body;
      won[asked_in].answers.push_back(id_at(reply.body, success.path));
    }
    const auto elections = std::views::values(won) | std::ranges::to<std::vector>();
    if (const auto path = candidate_path(elections, success.path, term.path))
      trial_.spec.confirmed.candidates[success.path] = *path;
  }

  void test_outcomes(WireType type, const std::string& contradiction) {
    const std::vector<Seen> replies = seen({type});
    // A vote for node 0 is no zero.
    if (type == request_vote_reply && !trial_.spec.confirmed.candidates.empty()) return;
    const auto successes = std::ranges::count_if(
        replies, [](const Seen& reply) { return reply.rule.success.holds(reply.body); });
    // A follower that joins late may reject many appends, but not the last one.
    std::map<raft::NodeId, bool> ends_well;
    for (const Seen& reply : replies) {
      if (reply.observed.is_sent)
        ends_well[reply.observed.node] = reply.rule.success.holds(reply.body);
    }
    const bool is_rare =
        type == append_entries_reply && 2 * successes < std::ssize(replies) &&
        std::ranges::any_of(ends_well, [](const auto& one) { return !one.second; });
    if (!trial_.has_seen_leader || replies.empty() || !rules_.at(type).success.is_mapped()) return;
    if (successes == 0 || (is_rare && !has_name_of_figure_2(type, Role::success, "success")))
      doubt(type, Role::success, contradiction);
  }

  // A leader has had replies. Without them, each of its quorums would seem to be missing.
  void demand_reply(WireType request) {
    const WireType reply = reply_to(request);
    if (!trial_.has_seen_leader || !rules_.contains(request) || rules_.contains(reply)) return;
    const std::string& call = rules_.at(request).call;
    trial_.questions.push_back(question_on(
        reply, "call",
        fmt::format("Which call answers {}? No reply names a term or an outcome, so map its `term` "
                    "and `success` too. A position in a list is a number, as in `result.0`.",
                    call),
        fmt::format("{:?}", call + " reply")));
  }

  // Heartbeats outnumber the other appends, and their success may have another name.
  void test_acknowledgements() {
    const std::vector<Seen> replies = seen({append_entries_reply});
    const auto answers_entries = [this](const Seen& reply) {
      const auto& request = reply.observed.call.request;
      return request && rules_.at(append_entries).count_entries(request->body) > 0;
    };
    const auto acknowledges = [&](const Seen& reply) {
      return answers_entries(reply) && reply.rule.success.holds(reply.body);
    };
    if (trial_.questions.empty() && std::ranges::any_of(replies, answers_entries) &&
        std::ranges::none_of(replies, acknowledges))
      doubt(append_entries_reply, Role::success,
            "No append with entries succeeded. Several values are listed as `A|B`.");
  }

  // The earliest entry follows index 0. Returns whether there is an index to test the others by.
  bool fit_previous_index() {
    std::optional<std::pair<std::int64_t, std::int64_t>> lowest;  // with its term
    for (const Seen& one : seen({append_entries})) {
      const std::pair position(one.rule.log_index.raw(one.body), one.rule.log_term.raw(one.body));
      if (one.rule.count_entries(one.body) > 0 && (!lowest || position < lowest)) lowest = position;
    }
    if (!lowest) {
      trial_.has_open_roles = true;
      trial_.notes.emplace_back("No entry was replicated, so only terms and votes are mapped.");
      return false;
    }
    RAFT_ASSERT(rules_.contains(append_entries));
    CallRule& rule = rules_.at(append_entries);
    if (!rule.log_index.is_mapped() && sends_whole_log()) {
      rule.log_index = rule.log_term = Selector("false");  // which is always 0
      return true;
    }
    if (!rule.log_index.is_mapped()) {
      if (!is_given(append_entries, Role::log_index))
        trial_.questions.push_back(question_on(
            append_entries, name_of(Role::log_index),
            fmt::format("Which field of {} is the index before its entries?", rule.call), "FIELD"));
      return false;
    }
    if (rule.log_index.is_constant()) return true;
    if (fit_index_after_null()) return true;
    const std::optional<FieldName> name = raft_name_of(rule.log_index.path);
    const bool is_start = lowest->first < 0 || lowest->second <= 0;
    const bool names_first_entry = name == field::kNextIndex;
    const bool is_clear_by_name = name == field::kPrevLogIndex || names_first_entry;
    const bool is_clear_by_value = is_start && lowest->first <= 0;
    if (!is_clear_by_name && !is_clear_by_value)
      doubt(append_entries, Role::log_index,
            "It may be the index of the first or last entry instead.");
    fit(rule.log_index, is_start ? -lowest->first : (names_first_entry ? -1 : 0));
    base_ = rule.log_index.offset + (names_first_entry ? 1 : 0);
    if (rules_.contains(heartbeat)) fit(rules_.at(heartbeat).log_index, base_);
    return true;
  }

  // Each append begins with the same entry, also after the followers have acknowledged that.
  bool sends_whole_log() {
    constexpr std::size_t kFewestLengths = 3;
    const CallRule& rule = rules_.at(append_entries);
    std::set<std::string> firsts;
    std::set<std::size_t> lengths;
    for (const Seen& append : seen({append_entries})) {
      const std::vector<WireEntry> entries = rule.entries_in(append.body);
      if (entries.empty()) continue;
      firsts.insert(fmt::format("{} {}", entries.front().term, entries.front().digest));
      lengths.insert(entries.size());
      // After a snapshot, such a number may say where the entries begin.
      const auto may_be_start = [&rule](const NamedValue& field) {
        return field.value->kind == Tree::Kind::number && field.value->number <= 0 &&
               field.path != rule.commit_index.path && !names_a_detail(field.path) &&
               !letters_of(leaf_of(field.path)).contains("leader");
      };
      if (std::ranges::any_of(fields_of(append.body), may_be_start)) return false;
    }
    return firsts.size() == 1 && lengths.size() >= kFewestLengths;
  }

  // If null stands for no entry, the first one is 0 or 1. Only one of these gives a sound log.
  bool fit_index_after_null() {
    Selector& index = rules_.at(append_entries).log_index;
    const auto follows_null = [&index](const Seen& one) { return index.is_null(one.body); };
    if (std::ranges::none_of(seen({append_entries}), follows_null)) return false;
    if (!index.has_offset && problems_of_entries().contains(Role::log_index)) index.offset = 1;
    base_ = index.offset;
    if (rules_.contains(heartbeat)) fit(rules_.at(heartbeat).log_index, base_);
    return true;
  }

  static std::int64_t end_of(const Seen& append) {
    return append.rule.log_index.number(append.body) +
           static_cast<std::int64_t>(append.rule.count_entries(append.body));
  }

  void test_entries() {
    // What a leader sends while it is cut off is never acknowledged or committed.
    for (const Seen& append : seen({append_entries})) {
      if (!append.observed.is_sent && append.rule.count_entries(append.body) > 0)
        highest_ = std::max(highest_, end_of(append));
    }
    for (const auto& [role, problem] : problems_of_entries(
             /*may_skip=*/has_name_of_figure_2(append_entries, Role::log_index, "prevlogindex")))
      doubt(append_entries, role, problem);
  }

  // If the index is right, an index and a term always come with the same entry.
  std::map<Role, std::string> problems_of_entries(bool may_skip = false) {
    std::map<std::int64_t, std::map<std::uint64_t, std::string>> log;  // by index and term
    std::map<Role, std::string> problems;
    const std::vector<Seen> appends = seen({append_entries});
    for (const Seen& append : appends) {
      std::int64_t index = append.rule.log_index.number(append.body);
      for (const WireEntry& entry : append.rule.entries_in(append.body)) {
        ++index;
        if (std::cmp_greater(entry.term, append.term))
          problems[Role::entry_term] = "It exceeds the leader's term.";
        if (log[index].try_emplace(entry.term, entry.digest).first->second != entry.digest)
          problems[Role::log_index] = "Entries that differ were sent with the same index and term.";
      }
    }
    if (log.empty()) return problems;
    if (!may_skip && log.rbegin()->first - log.begin()->first >= std::ssize(log))
      problems[Role::log_index] = "It skips some indexes.";
    for (const Seen& append : seen({append_entries, heartbeat})) {
      const auto before = log.find(append.rule.log_index.number(append.body));
      const std::int64_t term = append.rule.log_term.number(append.body);
      if (term > 0 && before != log.end() &&
          !before->second.contains(static_cast<std::uint64_t>(term)))
        problems[Role::log_term] = "The entry before had been sent with another term.";
    }
    return problems;
  }

  // In the pause all is committed. A commit index that lies beyond the log counts the entries. One
  // that ends a step short is raised only if an append may name its first entry, whatever the name.
  void fit_commit_index(WireType type) {
    if (!rules_.contains(type) || !rules_.at(type).commit_index.is_mapped()) return;
    std::int64_t most = 0;
    for (const Seen& one : seen({append_entries, heartbeat}))
      most = std::max(most, one.rule.commit_index.raw(one.body));
    if (most + base_ > highest_ + 1 &&
        !has_name_of_figure_2(type, Role::commit_index, "leadercommit"))
      doubt(type, Role::commit_index, fmt::format("It was {}, after {} entries.", most, highest_));
    const std::int64_t shortfall = highest_ - (most + base_);
    const bool is_off_by_one = shortfall == -1 || (shortfall == 1 && base_ < 0);
    fit(rules_.at(type).commit_index, is_off_by_one ? base_ + shortfall : base_);
  }

  // After the pause, a candidate's log ends with the last entry that it has got.
  void fit_last_index() {
    std::map<raft::NodeId, std::int64_t> last;
    std::set<std::int64_t> offsets;
    std::optional<std::int64_t> when_empty;
    bool has_unset = false;
    std::set<raft::NodeId> leaders;  // which may have entries that they have never sent
    for (const Seen& one : seen({append_entries, request_vote, pre_vote})) {
      std::int64_t& own = last[one.observed.node];
      if (one.rule.type == append_entries) {
        if (one.rule.count_entries(one.body) > 0) own = std::max(own, end_of(one));
        if (one.observed.is_sent) leaders.insert(one.observed.node);
      } else if (one.observed.is_sent && one.rule.log_index.is_mapped() &&
                 !leaders.contains(one.observed.node)) {
        const std::int64_t index = one.rule.log_index.raw(one.body);
        if (own == 0 && !one.rule.log_index.is_null(one.body))
          when_empty = std::min(when_empty.value_or(index), index);
        // Fields that a server never sets would pass for an empty log.
        const bool is_unset =
            index == 0 && one.rule.log_term.is_mapped() && one.rule.log_term.number(one.body) <= 0;
        if (own > 0 && !is_unset) offsets.insert(own - index);
        has_unset = has_unset || (own > 0 && is_unset);
      }
    }
    // An index of 0 can stand for both an empty log and its first entry.
    const auto suits_empty_log = [&](std::int64_t offset) {
      return !when_empty || *when_empty + offset == 0 || (when_empty == 0 && offset == 1);
    };
    std::optional<std::int64_t> offset;
    if (offsets.contains(base_) || (offsets.empty() && !has_unset && when_empty == -base_)) {
      offset = base_;
    } else if (offsets.size() == 1 && suits_empty_log(*offsets.begin()) &&
               std::abs(*offsets.begin() - base_) == 1) {
      offset = *offsets.begin();
    }
    for (const WireType type : {request_vote, pre_vote}) {
      if (!rules_.contains(type) || !rules_.at(type).log_index.is_mapped()) continue;
      fit(rules_.at(type).log_index, offset.value_or(base_));
      if (offset || rules_.at(type).log_index.has_offset) continue;
      if (!offsets.empty() || has_unset) {
        doubt(type, Role::log_index, "It is not the index of the candidate's last entry.");
      } else if (!is_given(type, Role::log_index)) {
        trial_.notes.emplace_back("No candidate had an entry, so its last index is not mapped.");
        leave_out(type, {Role::log_index, Role::log_term});
      }
    }
  }

  // In the pause each follower acknowledges all that it has got. A reply can do without the field.
  void fit_match_index() {
    const auto rule = rules_.find(append_entries_reply);
    if (rule == rules_.end() || !rule->second.log_index.is_mapped()) return;
    std::int64_t most = 0;
    for (const Seen& reply : seen({append_entries_reply}))
      if (reply.rule.success.holds(reply.body))
        most = std::max(most, reply.rule.log_index.raw(reply.body));
    RAFT_ASSERT(most >= 0);
    const std::int64_t offset = highest_ - most;
    const bool fits = most > 0 && !group_ && (offset == base_ || offset == base_ - 1);
    fit(rule->second.log_index, fits ? offset : base_);
    if (!fits) leave_out(append_entries_reply, {Role::log_index});
  }

  Validation trial_;
  RpcSpec::Mapping given_;
  const std::vector<ObservedCall>& calls_;
  std::map<WireType, CallRule> rules_;
  std::optional<std::string> group_;
  std::int64_t base_ = 0;     // added to the server's index of an entry, it gives squall's
  std::int64_t highest_ = 0;  // index that a node has got
};

}  // namespace

Validation validate_mapping(RpcSpec given, const std::vector<ObservedCall>& calls,
                            const ShownByValues& shown) {
  return Examiner(std::move(given), calls, shown).run();
}

}  // namespace node::rpc
