// SPDX-License-Identifier: Apache-2.0
// Histories that a program wrote through its logger: each event follows a time or a level, between
// lines about other things.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace linearizability {

struct Unprefixed {
  std::string text;           // with the same line numbers
  std::uint64_t skipped = 0;  // lines with text, but without an event
};

// The maps in the lines of a log. Nothing if the text is a history as it stands, or no such log. A
// map that names a process or a type stays, so that the reader rejects it if it is damaged.
std::optional<Unprefixed> without_prefixes(std::string_view text);

}  // namespace linearizability
