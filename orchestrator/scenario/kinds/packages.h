// SPDX-License-Identifier: Apache-2.0
// The Debian packages that a kind needs. A kind may not load until they are installed, so its file
// is only parsed here, and not validated.
#pragma once

#include <filesystem>
#include <set>
#include <string>

namespace scenario {

// The file that find_kind() would read. It need not exist. Defined in kind_files.cpp.
std::filesystem::path file_of_kind(const std::string& source, const std::filesystem::path& beside);

std::set<std::string> packages_of_kind(const std::string& source,
                                       const std::filesystem::path& beside = {});

// The packages of all kinds that a scenario or a grammar names.
std::set<std::string> packages_of_scenario(const std::filesystem::path& file);

}  // namespace scenario
