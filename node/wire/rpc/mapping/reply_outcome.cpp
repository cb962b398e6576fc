// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/reply_outcome.h"

#include <algorithm>

#include "node/wire/rpc/mapping/chosen_candidate.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

// Not `reject == false`, which holds for any body that lacks the field.
bool states_yes(const Selector& success, const Tree& body) {
  const Tree* field = body.find(success.path);
  const bool is_set = field != nullptr && !field->is_zero();
  return is_set && !success.is_negated && success.holds(body);
}

// No run without faults shows the words for a rejection, and success may have a second one.
bool is_unknown_word(const Selector& success, const Tree& body, const ConfirmedReplies& confirmed) {
  // Figure 2's reasons to reject.
  constexpr std::array kReasons{"stale",     "outdated", "alreadyvoted",
                                "inconsist", "mismatch", "conflict"};
  const Tree* field = body.find(success.path);
  if (!success.compared_with || field == nullptr || field->text.empty()) return false;
  // Where a yes has no word, as in `error == false`, each word is a reason.
  if (success.compared_with == "false" || confirmed.denials.contains(field->text)) return false;
  const std::string letters = letters_of(field->text);
  const auto is_reason = [&letters](std::string_view reason) { return letters.contains(reason); };
  return yes_or_no_in(field->text) != YesOrNo::no && std::ranges::none_of(kReasons, is_reason);
}

// Whether `success` is a field that names the node that has the vote, in place of a flag.
bool names_candidate(const CallRule& rule, const Tree* chosen, const ConfirmedReplies& confirmed) {
  const bool is_vote =
      rule.type == WireType::request_vote_reply || rule.type == WireType::pre_vote_reply;
  // `voted_for != -1` says only that somebody has the vote.
  const bool lists_yes = rule.success.compared_with && !rule.success.is_negated;
  if (!is_vote || lists_yes || (chosen != nullptr && chosen->kind == Tree::Kind::flag))
    return false;
  if (confirmed.candidates.contains(rule.success.path)) return true;
  // `vote` may also be a bit, a code, or a word that the mapping compares.
  const bool is_name =
      chosen != nullptr && chosen->kind == Tree::Kind::text && !rule.success.compared_with;
  const bool may_be_flag = letters_of(leaf_of(rule.success.path)) == "vote" && !is_name;
  return names_the_chosen(rule.success.path) && !may_be_flag;
}

// Nothing unless the reply names the node that has the vote.
std::optional<ReplyOutcome> outcome_by_name(const CallRule& rule, const Call& reply,
                                            std::int64_t asked_in,
                                            const ConfirmedReplies& confirmed) {
  static const Tree kOmittedZero = Tree::of_number(0);
  const Tree* chosen = reply.body.find(rule.success.path);
  if (!names_candidate(rule, chosen, confirmed)) return std::nullopt;
  const Tree* candidate = nullptr;
  const auto tested = confirmed.candidates.find(rule.success.path);
  if (reply.request && tested == confirmed.candidates.end()) {
    candidate = candidate_in(reply.request->body).value;
  } else if (reply.request && !tested->second.empty()) {
    candidate = reply.request->body.find(tested->second);
    if (candidate == nullptr) candidate = &kOmittedZero;
  }
  const std::int64_t answered_in = rule.term.number(reply.body);
  if (asked_in == 0) return ReplyOutcome::unclear;
  // A reply with a later term speaks of another election.
  if (answered_in > asked_in) return ReplyOutcome::no;
  // So does one with an earlier term: a sticky voter has ignored the request.
  const bool is_real_vote = rule.type == WireType::request_vote_reply && !rule.pre_vote.is_mapped();
  if (is_real_vote && answered_in > 0 && answered_in < asked_in) return ReplyOutcome::no;
  if (candidate == nullptr) return ReplyOutcome::unclear;
  const bool is_omitted_zero = chosen == nullptr && candidate->is_zero();
  const bool is_named_otherwise = chosen != nullptr && chosen->integer() && !candidate->integer();
  if (is_omitted_zero || is_named_otherwise) return ReplyOutcome::unclear;
  return chosen != nullptr && chosen->shown() == candidate->shown() ? ReplyOutcome::yes
                                                                    : ReplyOutcome::no;
}

}  // namespace

std::set<std::string> remarks_in(const Tree& body) {
  std::set<std::string> paths;
  for (const auto& [path, value] : fields_of(body)) {
    const bool is_remark = value->kind == Tree::Kind::flag || value->kind == Tree::Kind::text;
    if (is_remark && !value->is_zero() && !value->integer()) paths.insert(path);
  }
  return paths;
}

ReplyOutcome outcome_of(const CallRule& rule, const Call& reply, std::int64_t asked_in,
                        const ConfirmedReplies& confirmed) {
  RAFT_ASSERT(is_reply(rule.type) && reply.body.kind != Tree::Kind::null);
  const Selector& success = rule.success;
  const Tree& body = reply.body;
  if (const auto by_name =
          reply.is_error ? std::nullopt : outcome_by_name(rule, reply, asked_in, confirmed))
    return *by_name;
  if (success.is_mapped() && states_yes(success, body))
    return reply.is_error ? ReplyOutcome::unclear : ReplyOutcome::yes;

  const bool states_term = rule.term.raw(body) > 0;
  // Some servers send a rejection with a status such as 409.
  if (reply.is_error) return states_term ? ReplyOutcome::no : ReplyOutcome::nothing;
  const bool has_outcome = success.is_constant() || body.find(success.path) != nullptr;
  const bool has_term = body.find(rule.term.path) != nullptr;
  const bool has_new_remark = !std::ranges::includes(confirmed.remarks, remarks_in(body));
  if (has_new_remark && !has_outcome && !has_term) return ReplyOutcome::nothing;

  // No survey has seen this reply say no, which it may do by any flag.
  const bool has_unread_flag = rule.type == WireType::install_snapshot_reply &&
                               (!success.is_mapped() || success.is_constant()) &&
                               std::ranges::any_of(fields_of(body), [](const NamedValue& field) {
                                 return field.value->kind == Tree::Kind::flag;
                               });
  if (!success.is_mapped() || success.holds(body)) {
    if (has_unread_flag && !confirmed.stated.contains(std::string(name_of(rule.type))))
      return ReplyOutcome::unclear;
    const bool is_listed_word = success.is_negated && has_outcome;
    return has_new_remark && !is_listed_word ? ReplyOutcome::unclear : ReplyOutcome::yes;
  }
  const bool is_guess = !confirmed.stated.contains(std::string(name_of(rule.type)));
  return is_guess && is_unknown_word(success, body, confirmed) ? ReplyOutcome::unclear
                                                               : ReplyOutcome::no;
}

}  // namespace node::rpc
