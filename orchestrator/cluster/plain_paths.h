// SPDX-License-Identifier: Apache-2.0
// A kind puts paths into configuration files, shell commands and lists, without quotes. There a
// space, a colon or " #" changes the meaning: in YAML, `data-dir: /runs #2/n1` is the folder /runs.
// So a server reaches a folder with such a path through a symbolic link.
#pragma once

#include <filesystem>
#include <map>
#include <utility>

namespace cluster {

bool is_plain_path(const std::filesystem::path& path);

class PlainPaths {
 public:
  // `links` is a folder that exists as long as the programs that use them.
  explicit PlainPaths(std::filesystem::path links) : links_(std::move(links)) {}
  // Removes the links.
  ~PlainPaths();
  PlainPaths(const PlainPaths&) = delete;

  // The absolute `path` itself if it is plain, and otherwise always the same link to it.
  std::filesystem::path to(const std::filesystem::path& path);

 private:
  std::filesystem::path links_;
  std::map<std::filesystem::path, std::filesystem::path> made_;
};

}  // namespace cluster
