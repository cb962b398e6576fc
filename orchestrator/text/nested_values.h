// SPDX-License-Identifier: Apache-2.0
// Finds the values of a name in a configuration file where they do not simply follow it on its
// line. The file has placeholders and may be of any format, so no parser would accept it.
//
//   <password>a</password>        "tokens": ["a", "b"]        secret: |
//   name="password" value="a"     PASSWORD 'a'                  a
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace report {

struct NestedValue {
  std::string text;
  bool has_own_name = false;  // it is in a map below the name, and may be a mere setting
};

// `name` is a part of `file`.
std::vector<NestedValue> values_below(std::string_view name, std::string_view file);

// Removes a quoted text from the front, and returns what is between its quotes.
std::string take_quoted(std::string_view& text);

std::string_view trimmed(std::string_view text, std::string_view characters = " \t\r");

}  // namespace report
