// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/plain_paths.h"

#include <string>

#include "orchestrator/evidence/harness_error.h"

namespace cluster {

PlainPaths::~PlainPaths() {
  std::error_code ignored;
  for (const auto& [path, link] : made_)
    std::filesystem::remove(link, ignored);
}

bool is_plain_path(const std::filesystem::path& path) {
  constexpr const char* kSpecial = " \t\n\r!\"#$%&'()*,:;<=>?[\\]^`{|}";
  return path.native().find_first_of(kSpecial) == std::string::npos;
}

std::filesystem::path PlainPaths::to(const std::filesystem::path& path) {
  if (is_plain_path(path)) return path;
  if (const auto found = made_.find(path); found != made_.end()) return found->second;
  const std::filesystem::path link = links_ / ("folder" + std::to_string(made_.size() + 1));
  std::error_code error;
  std::filesystem::create_directory_symlink(path, link, error);
  if (error) throw evidence::HarnessError("link " + link.string() + ": " + error.message());
  return made_[path] = link;
}

}  // namespace cluster
