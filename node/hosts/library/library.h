// SPDX-License-Identifier: Apache-2.0
// Loads the shared object of a kind, and survives its crashes.
#pragma once

#include <functional>
#include <string>

#include "node/kind/squall_kind.h"
#include "node/server/exit_codes.h"

namespace node {

// The table of squall's own Raft (node/adapters/squall/squall_raft.cpp). Its path is "builtin".
extern const squall_kind kSquallRaft;

// The object stays loaded. Throws std::runtime_error if it is no kind of this version.
const squall_kind& load_library(const std::string& path);

// squall has jumped out of a call, so the library's runtime may be broken for all its nodes.
class KindAbandoned : public KindCrashed {
 public:
  using KindCrashed::KindCrashed;
};

// Runs a function of a kind. Throws KindAbandoned after a fault such as SIGSEGV, after abort(), and
// if the call takes 8 s. Throws KindCrashed if the call throws. Both errors name `function`. So one
// simulated node ends, and the run gets its verdict.
void guarded(const char* function, const std::function<void()>& call);

}  // namespace node
