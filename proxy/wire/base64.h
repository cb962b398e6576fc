// SPDX-License-Identifier: Apache-2.0
// Base64 with the standard alphabet of RFC 4648, and hexadecimal digits.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace squall {

std::string base64_of(std::string_view bytes);
// The padding is optional. Nothing if the text has any other character.
std::optional<std::string> from_base64(std::string_view text);

std::string hex_of(std::string_view bytes);  // in lower case
std::optional<std::string> from_hex(std::string_view text);

}  // namespace squall
