// SPDX-License-Identifier: Apache-2.0
// Tells Raft's calls and fields by their values, for a server whose names do not. It reads the
// control run: a follower misses some writes, and returns just as the leader is cut off.
//
//   the term            has each of its values at one leader, which has campaigned with it
//   the previous index  puts each entry into one place, also when the follower catches up
//   the commit index    follows the log, and never covers an entry when that is first sent
//   granted             is in the reply that makes a leader, and in none to the stale follower
//   accepted            is in the replies to the next entries, and in none to those beyond a gap
//
// A role stays open unless exactly one field behaves so. A buggy server can spoil a control, and
// then nothing is shown. Like a guess by names, the result has to pass its validation.
#pragma once

#include "node/wire/rpc/mapping/validation.h"

namespace node::rpc {

ShownByValues shown_by_values(const RpcSpec& given, const std::vector<ObservedCall>& calls);

}  // namespace node::rpc
