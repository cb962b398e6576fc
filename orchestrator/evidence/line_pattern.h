// SPDX-License-Identifier: Apache-2.0
// A black box shows which of its code has run only by the lines that it prints.
#pragma once

#include <string>
#include <string_view>

namespace evidence {

// The first words of the line, without times, numbers and ids: "12:00:01 8e9f became leader at term
// 3" is "became leader at term". Lines from one statement of a program mostly have one pattern.
std::string pattern_of_line(std::string_view line);

}  // namespace evidence
