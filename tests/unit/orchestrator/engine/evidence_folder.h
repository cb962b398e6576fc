// SPDX-License-Identifier: Apache-2.0
// Compares the evidence of two runs byte by byte.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace commands {

// The contents of all files, by path relative to the folder.
std::map<std::string, std::string> files_in(const std::filesystem::path& folder);

// Describes the earliest difference, by the time in the lines: file, line number, and both lines
// shortened around the difference. A missing file counts as empty. Returns an empty string if the
// runs are equal.
std::string first_difference(const std::map<std::string, std::string>& a,
                             const std::map<std::string, std::string>& b);

}  // namespace commands
