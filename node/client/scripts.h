// SPDX-License-Identifier: Apache-2.0
// Fills in a command. One of its words may be a script, as in `sh -ce SCRIPT` or `node -e SCRIPT`,
// and the interpreter must not run what a key or a value says.
#pragma once

#include <string>
#include <vector>

#include "node/client/escaping.h"

namespace node::client {

// Throws rpc::Undecodable for a value that may not stay data where the script has it.
std::vector<std::string> filled_command(const std::vector<std::string>& words,
                                        const Values& values);

}  // namespace node::client
