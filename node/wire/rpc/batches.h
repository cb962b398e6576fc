// SPDX-License-Identifier: Apache-2.0
// A server may send all its waiting messages in one body.
//
//   [{type: "vote", term: 3}, {type: "append", term: 4}]    two messages
//   {term: 3, messages: [{prev_index: 7}, {prev_index: 8}]} two, each with the envelope's term
//   {term: 3, prev_index: 7, batch: [{term: 3, op: "put"}]} one: the list has its entries
//   [{method: "vote"}, {term: 3, candidate: "n1"}]          one: a header and its arguments
#pragma once

#include "node/wire/rpc/mapping/rule.h"

namespace node::rpc {

// The messages of a batch, in order. Any other body is its only message.
std::vector<Tree> messages_in(Tree body);

// Whether a list in the body may hold a message that `rule` does not read. `rule` is null for a
// call that the mapping lacks. `terms` are the paths at which the mapped calls state their terms.
bool has_unread_message(const Tree& body, const CallRule* rule,
                        const std::vector<std::string>& terms);

}  // namespace node::rpc
