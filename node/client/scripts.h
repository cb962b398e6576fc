// SPDX-License-Identifier: Apache-2.0
// Keeps keys and values from becoming code in a command. Any word of a command may be a script, in
// any language. So free text enters only as a whole argument or as the value of an option, and
// anywhere else only harmless characters do:
//
//   [put, "{key}", "--value={value}"]    both as they are
//   [sh, -c, "put {key} {value}"]        both in their harmless form: "a b" becomes a_x20b
#pragma once

#include <string>
#include <string_view>

#include "node/client/escaping.h"

namespace node::client {

// Whether the word has the placeholder {name} in a place that takes no free text.
bool embeds(std::string_view word, std::string_view name);

// It has only letters, digits and "-_.". Any other byte becomes _x and two hexadecimal digits.
std::string harmless_form(std::string_view text);
std::string from_harmless_form(std::string_view text);

// The values that the word embeds must be harmless already.
std::string filled_word(std::string_view word, const Values& values);

}  // namespace node::client
