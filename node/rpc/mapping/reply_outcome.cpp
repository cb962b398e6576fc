// SPDX-License-Identifier: Apache-2.0
#include "node/rpc/mapping/reply_outcome.h"

#include <algorithm>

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
bool is_unknown_word(const Selector& success, const Tree& body) {
  // Figure 2's reasons to reject.
  constexpr std::array kReasons{"stale",     "outdated", "alreadyvoted",
                                "inconsist", "mismatch", "conflict"};
  const Tree* field = body.find(success.path);
  if (!success.compared_with || field == nullptr || field->text.empty()) return false;
  const std::string letters = letters_of(field->text);
  const auto is_reason = [&letters](std::string_view reason) {
    return letters.find(reason) != std::string::npos;
  };
  return yes_or_no_in(field->text) != YesOrNo::no && std::ranges::none_of(kReasons, is_reason);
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

ReplyOutcome outcome_of(const CallRule& rule, const Call& reply,
                        const ConfirmedReplies& confirmed) {
  RAFT_ASSERT(is_reply(rule.type) && reply.body.kind != Tree::Kind::null);
  const Selector& success = rule.success;
  const Tree& body = reply.body;
  if (success.is_mapped() && states_yes(success, body))
    return reply.is_error ? ReplyOutcome::unclear : ReplyOutcome::yes;

  const bool states_term = rule.term.raw(body) > 0;
  // Some servers send a rejection with a status such as 409.
  if (reply.is_error) return states_term ? ReplyOutcome::no : ReplyOutcome::nothing;
  const bool has_outcome = success.is_constant() || body.find(success.path) != nullptr;
  const bool has_term = body.find(rule.term.path) != nullptr;
  const bool has_new_remark = !std::ranges::includes(confirmed.remarks, remarks_in(body));
  if (has_new_remark && !has_outcome && !has_term) return ReplyOutcome::nothing;

  if (!success.is_mapped() || success.holds(body)) {
    const bool is_listed_word = success.is_negated && has_outcome;
    return has_new_remark && !is_listed_word ? ReplyOutcome::unclear : ReplyOutcome::yes;
  }
  const bool is_guess = !confirmed.stated.contains(std::string(name_of(rule.type)));
  return is_guess && is_unknown_word(success, body) ? ReplyOutcome::unclear : ReplyOutcome::no;
}

}  // namespace node::rpc
