// SPDX-License-Identifier: Apache-2.0
// The node around a program that speaks Maelstrom's protocol, with the workload lin-kv.
// docs/reference/protocols.md lists the messages, and the reports that a program may add.
#pragma once

#include "node/hosts/launch.h"

namespace node {

std::unique_ptr<Node> host_program(const Launch& how, const ServerSettings& settings);

}  // namespace node
