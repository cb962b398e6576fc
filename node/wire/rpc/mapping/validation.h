// SPDX-License-Identifier: Apache-2.0
// Finds the mapping of a server's calls, and tests it on the calls of a quiet run: a few writes, a
// pause, and one more election.
//
// The tests ask what a field means, never whether the server obeys Raft. Say that the leader has
// sent three entries, with prev_index -1, 0 and 1, and that after the pause a candidate sends
// last_index 2. Then the log starts at 0, and both fields need "+ 1". If the candidate sends 7, the
// field is something else or the server is wrong, and only the user can say which.
#pragma once

#include "node/wire/rpc/calls.h"

namespace node::rpc {

struct ObservedCall {
  raft::NodeId node;
  raft::NodeId peer;
  bool is_sent = false;
  Call call;
};

struct Validation {
  RpcSpec spec;
  std::vector<std::string> questions{};  // if there is one, the spec must not be used
  std::vector<std::string> notes{};      // what could not be tested, and is not mapped for that
  bool has_seen_raft = false;
  bool has_seen_leader = false;
  bool has_seen_second_election = false;
  bool has_open_roles = false;  // fields that most servers have are not mapped
};

// What a control run has shown, whatever the names. See by_values.h.
struct ShownByValues {
  RpcSpec::Mapping mapping{};
  std::set<std::string> denials{};  // the words by which replies have said no
};

// The calls of each node are in order. What `given` maps is kept, and is not doubted. What is
// `shown` takes the place of a guess.
Validation validate_mapping(RpcSpec given, const std::vector<ObservedCall>& calls,
                            const ShownByValues& shown = {});

}  // namespace node::rpc
