// SPDX-License-Identifier: Apache-2.0
// Finds the field in which replies repeat the id of their request, whatever its name. A run without
// faults answers in order, but a server that has ids need not do so later.
//
//   {seq: 7, term: 2, entries: [...]}   and its reply   {seq: 7, term: 2, success: true}
//
// `seq` is an id, since no two requests to one peer share its value. `term` is none.
#pragma once

#include "node/wire/rpc/mapping/validation.h"

namespace node::rpc {

// Empty if there is none. It is of use only if the framing does not pair the replies.
std::string id_field_in(const std::vector<ObservedCall>& calls);

}  // namespace node::rpc
