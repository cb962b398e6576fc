// SPDX-License-Identifier: Apache-2.0
// The variables that the programs of a kind get. A variable can redirect a server's data, and its
// size alone can change a simulated run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace node {

using Variables = std::map<std::string, std::string>;
// The key `inherits` of a kind: names, in which '*' stands for any text. nullopt: all variables.
using Inherits = std::optional<std::vector<std::string>>;

inline constexpr const char* kFixedPath =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// Whether a kind without a list gets the variables that differ between two shells or two jobs.
enum class SessionVariables : std::uint8_t { kept, dropped };

bool matches_variable(const std::vector<std::string>& patterns, const std::string& name);
// Whether HTTP or gRPC libraries read a proxy, or its exceptions, from this variable.
bool is_proxy_variable(std::string_view name);

// Those of `exported` that reach a program.
Variables inherited_from(Variables exported, const Inherits& inherits, SessionVariables session);
// As exec takes it. `stated` overrides `inherited`, and that overrides the fixed variables, which
// only a kind with a list gets.
std::vector<std::string> environment_of(Variables stated, Variables inherited,
                                        const Inherits& inherits, const std::string& home);

}  // namespace node
