// SPDX-License-Identifier: Apache-2.0
// A keeper is a process between the host and its program. It adopts the program's orphans, and
// kills them all when the program or the host ends.
#pragma once

#include <memory>

#include "node/hosts/site.h"

namespace node {

// The program joins the process group of the caller. Call it in the main thread: the program ends
// with the thread.
std::unique_ptr<Child> start_with_keeper(const ChildPlan& plan);

}  // namespace node
