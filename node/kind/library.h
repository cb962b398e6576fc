// SPDX-License-Identifier: Apache-2.0
// Loads the shared object of a kind, and survives its crashes.
#pragma once

#include <functional>
#include <string>

#include "node/kind/squall_kind.h"

namespace node {

// The table of squall's own Raft (node/kinds/squall_raft.cpp). Its path is "builtin".
extern const squall_kind kSquallRaft;

// The object stays loaded. Throws std::runtime_error if it is no kind of this version.
const squall_kind& load_library(const std::string& path);

// Runs a function of a kind. Throws KindCrashed, which names `function`, after a fault such as
// SIGSEGV, after abort(), and after 5 to 10 s of processor time. So one simulated node ends, and
// not the whole simulation. Memory that the kind has damaged stays damaged.
void guarded(const char* function, const std::function<void()>& call);

}  // namespace node
