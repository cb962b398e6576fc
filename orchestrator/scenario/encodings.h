// SPDX-License-Identifier: Apache-2.0
// YAML allows UTF-16, which PowerShell's `>` writes, and a lone CR as a line ending.
#pragma once

#include <string>

#include "proxy/wire/result.h"

namespace scenario {

// The content of a file in UTF-8, with a newline at the end of each line. It is UTF-16 if its byte
// order mark says so.
squall::Result<std::string> as_utf8_lines(std::string bytes);

}  // namespace scenario
