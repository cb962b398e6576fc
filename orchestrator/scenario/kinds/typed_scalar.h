// SPDX-License-Identifier: Apache-2.0
// What YAML 1.2 makes of a value without quotes, for the requests and replies of a kind.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace scenario {

// Nothing unless it is true or false, in one of their three spellings.
std::optional<bool> plain_boolean(std::string_view text);

// Whether it is a word such as yes or Off: a boolean in YAML 1.1, and a text in YAML 1.2.
bool is_old_boolean(std::string_view text);
std::string advice_on_old_boolean(std::string_view text);

// The boolean or number as JSON spells it: False is false, .5 is 0.5, and 0x1F is 31. Nothing for
// a text. Digits with a leading zero stay a text, because YAML's versions disagree about them.
std::optional<std::string> json_of_plain_scalar(std::string_view text);

// Whether it is a number that JSON cannot hold, such as .inf or 1e999.
bool is_beyond_json(std::string_view text);

}  // namespace scenario
