// SPDX-License-Identifier: Apache-2.0
// Maelstrom's keys and values are integers, and its clients are c1, c2, ...; squall's are names
// such as "k3", "c2.17" and "probe". A node may pass a request on to another one, and keeps values
// across restarts. So the translation needs no memory: "c2.17" is 170002 for every node.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace node {

// 0 for the empty text. Nothing for a text of another form, which stays a string.
std::optional<std::uint64_t> number_of_name(std::string_view name);
// The inverse. A number that stands for no name gives its digits.
std::string name_of_number(std::uint64_t number);

}  // namespace node
