// SPDX-License-Identifier: Apache-2.0
// Folders for files that no user has asked for.
#pragma once

#include <filesystem>
#include <string_view>

namespace engine {

// Makes $TMPDIR/squall-PURPOSE-XXXXXX, and returns its absolute path. The caller removes or keeps
// it. Throws std::system_error.
std::filesystem::path make_temporary_folder(std::string_view purpose);

// A temporary folder that is removed with this object.
class ScratchFolder {
 public:
  explicit ScratchFolder(std::string_view purpose) : path_(make_temporary_folder(purpose)) {}
  ~ScratchFolder();
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace engine
