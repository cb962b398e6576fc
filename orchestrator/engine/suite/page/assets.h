// SPDX-License-Identifier: Apache-2.0
// The files beside this one that are no C++, embedded in the program.
#pragma once

#include <string_view>

namespace engine::suite_page {

extern const std::string_view kOwnStyle;     // style.css
extern const std::string_view kThemeScript;  // theme.js
extern const std::string_view kViewScript;   // view.js

}  // namespace engine::suite_page
