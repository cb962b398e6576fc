// SPDX-License-Identifier: Apache-2.0
// Decides whether a field of a vote's reply names a candidate. A name says little: `vote: 1` may
// grant the vote, or give it to node 1. But a yes is the same for each winner, and an id is not.
//
//   the winners' requests      their replies           `vote` is
//   {from: 1}, {from: 2}       {vote: 1}, {vote: 1}    a flag
//   {from: 0}, {from: 2}       {vote: 0}, {vote: 2}    a candidate, to be compared with `from`
//   {from: "a"}, {from: "c"}   {vote: 1}, {vote: 3}    a candidate, and nothing to compare it with
#pragma once

#include "node/wire/rpc/mapping/vocabulary.h"

namespace node::rpc {

// The request of a candidate that went on to lead, and the values of the field in its replies.
struct WonElection {
  const Tree* request = nullptr;
  std::vector<std::string> answers;
};

// The path by which the requests name the candidate that the field at `path` names. It is empty if
// they have none. Nothing if the field is no candidate. `term` is the path of the requests' term.
std::optional<std::string> candidate_path(const std::vector<WonElection>& won,
                                          std::string_view path, std::string_view term);

// An omitted field reads as 0.
std::string id_at(const Tree& body, std::string_view path);

// The field by which a request names its sender, judged by names. Its value is null if it has none.
NamedValue candidate_in(const Tree& request);

}  // namespace node::rpc
