// SPDX-License-Identifier: Apache-2.0
// Reads the text in which a program shows one of its messages.
#pragma once

#include <string_view>

namespace node {

// Whether the text of a reply has a field such as `Success:false` or `"vote_granted":false`.
bool shows_refusal(std::string_view reply);

}  // namespace node
