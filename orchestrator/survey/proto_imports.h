// SPDX-License-Identifier: Apache-2.0
// Finds the files that .proto files import, so that a kind needs no import paths.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace engine {

struct ProtoSources {
  // By the name of its import.
  std::map<std::string, std::filesystem::path> files;
  std::vector<std::string> listed;  // the names of the kind's own
  std::string missing;              // an import that was not found
};

// Its repository or module. A search above that would find the files of strangers.
std::filesystem::path project_of(const std::filesystem::path& folder);

// An import is below a folder above one of the files, or else anywhere in their project.
ProtoSources with_imports(const std::vector<std::filesystem::path>& listed,
                          const std::filesystem::path& folder_of_kind);

}  // namespace engine
