// SPDX-License-Identifier: Apache-2.0
// Recognizes files that are no client histories, so that the error names the file's kind and the
// file to use instead.
#pragma once

#include <string>
#include <string_view>

#include "orchestrator/history/formats/forms.h"

namespace linearizability {

// The reason why no reader understands the file, or an empty string.
std::string foreign_file(std::string_view text);
// The reason why a line, or a map, is not an operation.
std::string foreign_line(std::string_view line);
std::string foreign_record(const Form& map);

}  // namespace linearizability
