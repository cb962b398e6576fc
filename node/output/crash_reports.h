// SPDX-License-Identifier: Apache-2.0
// The crash reports that are not a line of cause above a stack: those of the JVM, V8 and Zig,
// Python's exception groups and fatal errors, and Rust's chains of errors.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "node/output/crash.h"

namespace node {

// Nothing unless the output ends with such a report. No line is blank.
std::optional<Crash> crash_report_in(std::span<const std::string_view> lines);

// "replica.c:88: DB_ASSERT(a <= b) failed": a line of source, and the words of any project's macro.
bool is_failed_assertion(std::string_view line);

}  // namespace node
