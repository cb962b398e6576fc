// SPDX-License-Identifier: Apache-2.0
// A copy of the user's project, in which a test runner may write its caches and reports.
//
// An overlay mount would be cheaper. But the folders of runs usually lie in the project, so a
// runner would walk other files in each run, and no seed would repeat. A copy also works in a
// chroot.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace node {

class ProjectCopy {
 public:
  // Copies the project that `folder` is a part of. `runs` holds the folders of runs, which are left
  // out. Throws std::runtime_error.
  ProjectCopy(const std::filesystem::path& folder, const std::filesystem::path& to,
              std::filesystem::path runs);
  // Only the files that the tests have created or changed remain.
  ~ProjectCopy();
  ProjectCopy(const ProjectCopy&) = delete;

  // The path of a file's copy. Any other word stays as it is.
  std::string in_copy(const std::string& word) const;

 private:
  struct Entry {
    enum class Type : std::uint8_t { folder, file, link };
    Type type;
    std::filesystem::path path;      // relative to the root
    std::filesystem::path target{};  // of a link
    std::filesystem::file_time_type changed{};
  };
  void list(const std::filesystem::path& folder);
  void list_environment(const std::filesystem::path& folder);
  void list_products(const std::filesystem::path& folder);
  bool is_left_out(const std::filesystem::path& folder) const;

  const std::filesystem::path root_;
  const std::filesystem::path to_;
  const std::filesystem::path runs_;
  std::vector<Entry> entries_;  // each after its folder
  std::uintmax_t bytes_ = 0;
  std::uintmax_t product_bytes_ = 0;
};

}  // namespace node
