// SPDX-License-Identifier: Apache-2.0
// YAML allows UTF-16, which PowerShell's `>` writes, and a lone CR as a line ending.
#pragma once

#include <string>

namespace scenario {

// The content of a file in UTF-8, with a newline at the end of each line. UTF-16 needs its byte
// order mark. Bytes that cannot be converted stay, for the parser to refuse.
std::string as_utf8_lines(std::string bytes);

}  // namespace scenario
