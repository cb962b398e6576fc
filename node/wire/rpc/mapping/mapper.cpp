// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/mapper.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/wire/rpc/batches.h"
#include "node/wire/rpc/mapping/field_names.h"
#include "node/wire/rpc/mapping/guess.h"
#include "node/wire/rpc/mapping/reply_outcome.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

std::uint64_t at_least_zero(std::int64_t number) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0));
}

// An empty log ends at index 0 of term 0, whatever a server sends for it.
void read_position(const CallRule& rule, const Tree& body, WireMessage& message) {
  if (!rule.log_index.is_mapped()) return;
  const bool has_no_index = rule.log_index.raw(body) <= 0;
  const bool has_no_term = rule.log_term.is_mapped() && rule.log_term.number(body) <= 0;
  // Many heartbeats leave both fields at zero instead of naming the entry before them.
  const bool is_unset = has_no_term || (!rule.log_term.is_mapped() && has_no_index);
  if (message.type == WireType::heartbeat && is_unset) return;
  // If the log starts at 0, only the term tells its first entry from none.
  const bool is_empty_log =
      rule.log_index.number(body) <= 0 || (has_no_index && has_no_term && !message.is_append());
  message.log_index = is_empty_log ? 0 : at_least_zero(rule.log_index.number(body));
  if (rule.log_term.is_mapped())
    message.log_term = is_empty_log ? 0 : at_least_zero(rule.log_term.number(body));
}

// "Vote {term: 3, last_idx: -1}": the values as they were sent, without offsets or omitted zeros.
std::string in_own_words(const CallRule& rule, const Call& call) {
  constexpr std::size_t kMaxValue = 40;
  std::vector<std::string> fields;
  for (const Role role :
       {Role::term, Role::log_index, Role::log_term, Role::commit_index, Role::success}) {
    const std::string& path = rule[role].path;
    if (const Tree* value = rule[role].is_mapped() ? call.body.find(path) : nullptr)
      fields.push_back(fmt::format("{}: {:.{}}", path, value->shown(), kMaxValue));
  }
  return fmt::format("{} {{{}}}", call.name, fmt::join(fields, ", "));
}

// Shows the reply, and the line that says what it means.
std::string question_on_reply(const CallRule& rule, const Call& reply) {
  constexpr std::size_t kMaxReply = 200;
  const Tree* word = rule.success.compared_with ? reply.body.find(rule.success.path) : nullptr;
  std::string example = "FIELD == VALUE";
  if (word != nullptr && !word->text.empty() && !rule.success.holds(reply.body))
    example = fmt::format("{}|{:.{}}", rule.success.text(), word->text, kMaxReply);
  return question_on(rule.type, name_of(Role::success),
                     fmt::format("Does {} {:.{}} say yes? List all values that do.", reply.name,
                                 json_of(reply.body), kMaxReply),
                     example);
}

bool is_later_chunk(const Tree& request) {
  return std::ranges::any_of(fields_of(request), [](const NamedValue& field) {
    return names_a_chunk(field.path) && field.value->integer() > 0;
  });
}

// Without the entries. Nothing for the later chunks of a snapshot, which may leave the term out.
std::optional<WireMessage> read_request(const CallRule& rule, const Tree& body) {
  WireMessage message{rule.type, at_least_zero(rule.term.number(body))};
  if (message.term == 0 && rule.type != WireType::timeout_now) return std::nullopt;
  if (rule.type == WireType::request_vote && rule.pre_vote.holds(body))
    message.type = WireType::pre_vote;
  if (rule.type == WireType::append_entries && rule.count_entries(body) == 0)
    message.type = WireType::heartbeat;
  read_position(rule, body, message);
  // If the log starts at 0, a commit index of 0 may still mean "none".
  if (rule.commit_index.is_mapped())
    message.commit_index =
        rule.commit_index.raw(body) > 0 ? at_least_zero(rule.commit_index.number(body)) : 0;
  if (rule.group.is_mapped()) message.group = std::to_string(rule.group.raw(body));
  if (const Tree* group = body.find(rule.group.path); group != nullptr && !group->text.empty())
    message.group = group->text.substr(0, 100);
  return message;
}

}  // namespace

Mapper::Mapper(const RpcSpec& spec) : spec_(spec) {
  for (const auto& [type, roles] : spec.mapping)
    if (roles.contains("call")) rules_.emplace_back(type_named(type), roles);
  for (const CallRule& rule : rules_)
    if (rule.term.is_mapped() && !std::ranges::contains(terms_, rule.term.path))
      terms_.push_back(rule.term.path);
}

// The body would have given the rest of its name, as in "/raft vote".
bool Mapper::may_have_rule(const Call& unread) const {
  return std::ranges::any_of(rules_, [&unread](const CallRule& rule) {
    return rule.call.starts_with(unread.name + ' ') && rule.call != unread.name + " reply";
  });
}

std::string Mapper::doubt_on_batch(const Call& call) const {
  if (is_ignored(spec_, call) || !has_unread_message(call.body, rule_for(call), terms_)) return {};
  return fmt::format(
      "a list in the call {} may hold messages of Raft that squall cannot tell apart. If it does, "
      "the kind needs a `decoder`",
      Shape(call).text());
}

const CallRule* Mapper::rule_for(const Call& call) const {
  const auto found = std::ranges::find_if(rules_, [&call](const CallRule& one) {
    const bool is_echo = call.is_named_by_request && !is_reply(one.type);
    return !is_echo && matches(one.call, call.name);
  });
  return found == rules_.end() ? nullptr : &*found;
}

const CallRule* Mapper::rule_of(WireType type) const {
  const auto found = std::ranges::find(rules_, type, &CallRule::type);
  return found == rules_.end() ? nullptr : &*found;
}

// The survey may see no snapshot, and no reply that only rejects. Such a call has had no
// validation, so it counts only if its name and its fields both say what it is.
const CallRule* Mapper::learn(const Call& call, decoders::Decoded& out) {
  using enum WireType;
  constexpr std::size_t kMaxRules = 64;
  const Shape shape(call);
  const CallRule* asked = call.request ? rule_for(*call.request) : nullptr;
  const bool is_receipt = call.is_named_by_request && asked == nullptr;
  const std::optional<WireType> type = shape.type(asked ? std::optional(asked->type) : std::nullopt,
                                                  shape.has_term_of(spec_.mapping));
  const bool may_be_raft = shape.has_term() || shape.has_term_of(spec_.mapping) ||
                           shape.is_positional() || (type && is_reply(*type));
  if (is_receipt || !may_be_raft) return nullptr;
  if (call.is_reply && family_of(call.name) == Family::timeout_now) return nullptr;

  CallRule::Roles roles = type ? roles_in(spec_.mapping, *type) : CallRule::Roles{};
  if (roles.contains("call")) roles.clear();  // they are those of another call
  // A field that has passed its validation in an append means the same here, whatever its name.
  const CallRule* tried = rule_of(type && is_reply(*type) ? append_entries_reply : append_entries);
  for (const Role role : {Role::term, Role::success}) {
    Selector same = tried != nullptr ? (*tried)[role] : Selector();
    same.path = shape.namesake_of(same.path);
    if (same.is_mapped()) roles.try_emplace(std::string(name_of(role)), same.text());
  }
  Guess guess = guess_rule(type.value_or(heartbeat), shape, roles);
  CallRule& rule = guess.rule;
  const bool is_snapshot =
      type == install_snapshot && rule.log_index.is_mapped() && rule.log_term.is_mapped();
  const bool binds_nobody = type == timeout_now || type == pre_vote || type == pre_vote_reply ||
                            (type && is_reply(*type) && rule.success.path == "false");
  const bool is_plain = is_snapshot || type == install_snapshot_reply || binds_nobody;
  if (!is_plain || !guess.questions.empty() || rules_.size() == kMaxRules) {
    out.doubt = question_on(
        type.value_or(install_snapshot), "call",
        fmt::format("the call {} may be one of Raft, and the mapping lacks it. If it is none, list "
                    "it under `ignore`.",
                    shape.text()),
        fmt::format("{:?}, term: FIELD, log_index: FIELD, log_term: FIELD", shape.name));
    return nullptr;
  }
  // Any index is counted as the two that were tested are, if those agree.
  const CallRule* vote = rule_of(request_vote);
  const CallRule* append = rule_of(append_entries);
  if (!rule.log_index.has_offset) {
    const bool is_known = vote != nullptr && append != nullptr && vote->log_index.is_mapped() &&
                          vote->log_index.offset == append->log_index.offset &&
                          !is_reply(rule.type);
    rule.log_index.offset = is_known ? vote->log_index.offset : 0;
    if (!is_known) rule.log_index = {};
  }
  for (Selector* term : {&rule.term, &rule.log_term})
    if (append != nullptr && term->is_mapped()) term->offset = append->term.offset;
  out.learned.emplace(name_of(rule.type), rule.roles());
  return &rules_.emplace_back(std::move(rule));
}

// A snapshot that the kind ignores, or that states no term, changes a log behind the checks' back.
void Mapper::pass_over(const Call& call, decoders::Decoded& out) {
  if (has_passed_over_entries_ || call.is_reply) return;
  const Shape shape(call);
  const auto names_snapshot = [](const Shape::Field& field) {
    return family_of(field.path) == Family::snapshot;
  };
  const Family family = family_of(call.name);
  has_passed_over_entries_ = family == Family::snapshot ||
                             shape.type(std::nullopt) == WireType::install_snapshot ||
                             std::ranges::any_of(shape.fields, names_snapshot);
  if (has_passed_over_entries_) out.learned["unmapped_snapshot"] = {{"call", call.name}};
}

void Mapper::read(const Call& call, decoders::Decoded& out) {
  if (is_ignored(spec_, call)) return pass_over(call, out);
  const CallRule* rule = rule_for(call);
  if (hides_a_message(call) || (!call.problem.empty() && (rule != nullptr || may_have_rule(call))))
    out.doubt = call.problem;
  const bool has_body = call.body.kind != Tree::Kind::null;
  if (rule == nullptr && call.has_content()) rule = learn(call, out);
  if (std::string doubt = doubt_on_batch(call); !doubt.empty()) out.doubt = std::move(doubt);
  if (rule == nullptr) return pass_over(call, out);
  if (!has_body) return;
  std::optional<WireMessage> message =
      is_reply(rule->type) ? read_reply(*rule, call) : read_request(*rule, call.body);
  if (!message) {
    const bool is_vote = rule->type == WireType::request_vote && !rule->pre_vote.holds(call.body);
    const bool needs_term = is_vote || rule->count_entries(call.body) > 0;
    // Some servers ask with a negative term only to see whether a peer is up.
    if (needs_term && rule->term.number(call.body) == 0)
      out.doubt = in_own_words(*rule, call) + " states no term";
    return;
  }
  if (message->type == WireType::append_entries) message->entries = rule->entries_in(call.body);
  message->quote = in_own_words(*rule, call);
  if (const CallRule* asked = call.request ? rule_for(*call.request) : nullptr)
    message->quote += ", to " + in_own_words(*asked, *call.request);
  out.messages.push_back(*std::move(message));
}

std::optional<WireMessage> Mapper::read_reply(const CallRule& rule, const Call& call) const {
  using enum WireType;
  RAFT_ASSERT(is_reply(rule.type));
  const CallRule* asked = call.request ? rule_for(*call.request) : nullptr;
  const std::int64_t asked_in = asked != nullptr ? asked->term.number(call.request->body) : 0;
  const ReplyOutcome outcome = outcome_of(rule, call, asked_in, spec_.confirmed);
  if (outcome == ReplyOutcome::nothing) return std::nullopt;
  WireMessage reply{rule.type, at_least_zero(rule.term.number(call.body))};
  if (outcome == ReplyOutcome::unclear) reply.question = question_on_reply(rule, call);
  if (outcome == ReplyOutcome::no) reply.success = false;
  if (outcome == ReplyOutcome::yes && rule.success.is_mapped()) reply.success = true;
  if (rule.log_index.is_mapped() && reply.success == true)
    reply.log_index = at_least_zero(rule.log_index.number(call.body));
  if (rule.pre_vote.holds(call.body)) reply.type = pre_vote_reply;

  const bool is_request = asked != nullptr && !is_reply(asked->type) && asked->type != timeout_now;
  const auto request = is_request ? read_request(*asked, call.request->body) : std::nullopt;
  // It says more than the order of the requests does, if a request may go unanswered.
  const bool speaks_for_itself =
      call.pairing == Call::Pairing::by_order && reply.log_index && reply.term != 0;
  // The only vote that was open is a guess, which the reply's own term refutes.
  const bool is_of_other_vote = call.pairing <= Call::Pairing::by_term && request &&
                                request->type == request_vote && !asked->pre_vote.is_mapped() &&
                                reply.term != 0 && reply.term != request->term;
  if (!request || speaks_for_itself || is_of_other_vote)
    return reply.term != 0 ? std::optional(reply) : std::nullopt;

  reply.group = request->group;
  if (!rule.pre_vote.is_mapped()) reply.type = reply_to(request->type);
  // In Figure 13, the reply has only a term.
  const bool says_it_by_term =
      reply.type == install_snapshot_reply && outcome == ReplyOutcome::yes && !reply.success;
  if (says_it_by_term) reply.success = reply.term <= request->term;
  // A name such as SnapshotAck says less than a newer term does.
  const bool is_unstated =
      outcome == ReplyOutcome::unclear || (rule.success.is_constant() && request->type != pre_vote);
  if (is_unstated && reply.term > request->term) {
    reply.log_index.reset();
    reply.success = false;
    reply.question.clear();
  }
  if (reply.success != false || reply.term == 0) reply.term = request->term;
  if (reply.success != true) return reply;

  const bool may_answer_pre_vote = call.pairing == Call::Pairing::by_term &&
                                   asked->pre_vote.is_mapped() && !rule.pre_vote.is_mapped();
  if (call.pairing == Call::Pairing::doubtful || may_answer_pre_vote) reply.success.reset();
  if (!request->replicates()) return reply;
  const std::size_t entries = asked->count_entries(call.request->body);
  // A follower that has missed a chunk drops the last one, and such a reply does not show that.
  const bool may_lack_chunks = says_it_by_term && is_later_chunk(call.request->body);
  const bool is_last = !asked->done.is_mapped() || asked->done.holds(call.request->body);
  const bool is_whole = is_last && !may_lack_chunks;
  const bool is_earlier_chunk = !is_last && !asked->done.is_constant();
  // A follower may store only some of the entries, and say how many.
  const std::uint64_t stored = entries > 0 ? reply.log_index.value_or(UINT64_MAX) : UINT64_MAX;
  if (request->log_index && is_whole) {
    const bool states_match =
        request->is_append() && raft_name_of(rule.log_index.path) == field::kMatchIndex;
    if (states_match && reply.log_index > *request->log_index + entries)
      reply.claimed_index = reply.log_index;
    if (request->type == heartbeat && reply.log_index && reply.log_index < request->log_index)
      reply.stored_index = reply.log_index;
    reply.log_index = std::min(*request->log_index + entries, stored);
  } else if (is_earlier_chunk) {
    reply.log_index = 0;
  } else if (entries == 0) {
    reply.log_index.reset();
  }
  return reply;
}

}  // namespace node::rpc
