// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/scratch_folder.h"

#include <cerrno>
#include <cstdlib>
#include <string>
#include <system_error>

#include <fmt/format.h>

namespace engine {

std::filesystem::path make_temporary_folder(std::string_view purpose) {
  std::error_code is_unusable;
  std::filesystem::path parent = std::filesystem::temp_directory_path(is_unusable);
  if (is_unusable) parent = "/tmp";
  std::string name = std::filesystem::absolute(parent) / fmt::format("squall-{}-XXXXXX", purpose);
  if (::mkdtemp(name.data()) == nullptr)
    throw std::system_error(errno, std::generic_category(), "cannot make " + name);
  return name;
}

ScratchFolder::~ScratchFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace engine
