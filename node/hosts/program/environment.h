// SPDX-License-Identifier: Apache-2.0
// The variables that the programs of a kind get. A variable can redirect a server's data, and its
// size alone can change a simulated run.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace node {

using Variables = std::map<std::string, std::string>;
// The key `inherits` of a kind: names, in which '*' stands for any text.
using Inherits = std::vector<std::string>;

inline constexpr const char* kFixedPath =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

bool matches_variable(const std::vector<std::string>& patterns, const std::string& name);
// Whether HTTP or gRPC libraries read a proxy, or its exceptions, from this variable.
bool is_proxy_variable(std::string_view name);

// Where squall keeps what it can make again. Empty if the user has no home.
std::string cache_folder(const Variables& exported);

// Those of `exported` that reach a program.
Variables inherited_from(Variables exported, const Inherits& inherits);
// As exec takes it. `stated` overrides `inherited`, and that overrides the fixed variables.
std::vector<std::string> environment_of(Variables stated, Variables inherited,
                                        const std::string& home);

}  // namespace node
