// SPDX-License-Identifier: Apache-2.0
// Finds the field that names a call by its values, where its own name does not tell.
//
//   {msg: "vote"}, {msg: "append", rpc: 1}, {msg: "append", rpc: 2}   msg
//   {last_term: 0, rpc: 1}, {entries: [], rpc: 2}, and so on          none: `rpc` is a counter
//   {type: "vote"}, {type: "append"}                                  nothing: they have names
#pragma once

#include "node/wire/rpc/mapping/validation.h"

namespace node::rpc {

// A value for `call_field`. Empty if the calls need none.
std::string call_field_in(const std::vector<ObservedCall>& calls);

}  // namespace node::rpc
