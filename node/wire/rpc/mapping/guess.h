// SPDX-License-Identifier: Apache-2.0
// Guesses a rule from the names in a call. This is only a hypothesis: validation.h tests it.
//
//   Vote {term, lastIdx, lastTerm}       request_vote: {term: term, log_index: lastIdx, ...}
//   Vote reply {term, denied: false}     request_vote_reply: {term: term, success: denied == false}
//   Append {commit: 3, commit_index: 4}  a question: either may be the commit index
#pragma once

#include "node/wire/rpc/calls.h"
#include "node/wire/rpc/mapping/rule.h"

namespace node::rpc {

// All that the calls of one name have shown.
class Shape {
 public:
  struct Field {
    std::string path;
    std::vector<Tree> values;  // the first few that differ. One that is not zero comes first
  };

  explicit Shape(const Call& first);
  void add(const Call& call);

  const Field* find(std::string_view path) const;
  // The path of its outermost field with the last key of this one. Empty if it has none.
  std::string namesake_of(const std::string& path) const;
  // `request` is the type of the request that it answers, if that is known.
  std::optional<WireType> type(std::optional<WireType> request, bool has_mapped_term = false) const;
  // Whether it states a term. Every message of Raft does, and a client's request does not.
  bool has_term() const;
  // Whether it has the field in which the mapped calls state theirs, whatever its name.
  bool has_term_of(const RpcSpec::Mapping& mapping) const;
  // Whether its fields have only positions, so that no name rules out that it is Raft's.
  bool is_positional() const;
  std::string text() const;  // "RequestVote (term, candidate_id)"

  std::string name;
  bool is_reply = false;
  bool is_named_by_request = false;
  std::string request_name;  // empty: none of them was paired
  std::vector<Field> fields;
};

struct Guess {
  CallRule rule;
  std::vector<std::string> questions{};
};

// Fills the roles that `given` leaves open. Indexes get no offset yet.
Guess guess_rule(WireType type, const Shape& shape, const CallRule::Roles& given);

// "Which field ...? Say it under `wire`, as in `mapping: {TYPE: {KEY: EXAMPLE}}`."
std::string question_on(WireType type, std::string_view key, std::string_view doubt,
                        std::string_view example);

}  // namespace node::rpc
