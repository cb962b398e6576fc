// SPDX-License-Identifier: Apache-2.0
// Decides whether a peer's reply grants a vote or accepts entries. Servers invent new replies under
// faults, and a wrong yes accuses the follower, as a wrong no does the leader. So a reply says yes
// only if it states so, or if it has nothing that the survey's successful replies lacked.
//
//   `success`          the reply                                 says
//   ok                 {term: 3, ok: true}                       yes
//   ok                 {term: 3}                                 no: encodings omit a false flag
//   reject == false    {term: 3}                                 yes
//   reject == false    503 {error: "starting"}                   nothing: the call has failed
//   reject == false    {term: 3, error: "disk full"}             unclear
//   state == OK        {term: 3, state: "DENIED"}                no
//   state == OK        {term: 3, state: "DUPLICATE"}             unclear, unless the kind maps it
//   voted_for          {term: 3, voted_for: "n2"}                yes to n2, and no to any other
//   vote               {term: 3, vote: 2}                        see chosen_candidate.h
#pragma once

#include <set>

#include "node/wire/rpc/calls.h"

namespace node::rpc {

enum class ReplyOutcome : std::uint8_t { yes, no, unclear, nothing };

// `asked_in` is the term of its request, or 0 if that is not known.
// Precondition: the rule is that of a reply, and the call has a body.
ReplyOutcome outcome_of(const CallRule& rule, const Call& reply, std::int64_t asked_in,
                        const ConfirmedReplies& confirmed);

// The paths of the flags and texts that are set. These can qualify an outcome, unlike a number.
std::set<std::string> remarks_in(const Tree& body);

}  // namespace node::rpc
