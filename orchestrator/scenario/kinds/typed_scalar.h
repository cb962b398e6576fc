// SPDX-License-Identifier: Apache-2.0
// What YAML 1.2 makes of a value without quotes, for the body of a request.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace scenario {

// The boolean or number as JSON spells it: False is false, .5 is 0.5, and 0x1F is 31. Nothing for
// a text. Digits with a leading zero stay a text, because YAML's versions disagree about them.
std::optional<std::string> json_of_plain_scalar(std::string_view text);

// Whether it is a number that JSON cannot hold, such as .inf or 1e999.
bool is_beyond_json(std::string_view text);

}  // namespace scenario
