// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/cache_file.h"

#include <cstdint>
#include <fstream>
#include <string>

#include <fmt/format.h>
#include <unistd.h>
#include <xxhash.h>

#include "node/hosts/program/environment.h"
#include "node/hosts/server/lifecycle/server_machine.h"

namespace engine {

namespace fs = std::filesystem;

fs::path cache_file(std::string_view folder, std::string_view use) {
  constexpr std::uint64_t kSlots = 1024;
  const fs::path caches = node::cache_folder(node::exported_variables());
  if (caches.empty()) return {};
  return caches / folder / std::to_string(XXH64(use.data(), use.size(), 0) % kSlots);
}

void store_in_cache(const fs::path& file, std::string_view bytes) {
  if (file.empty()) return;
  std::error_code error;
  fs::create_directories(file.parent_path(), error);
  fs::permissions(file.parent_path(), fs::perms::owner_all, error);  // a survey quotes replies
  if (error) return;
  const fs::path draft = fmt::format("{}.{}", file.string(), ::getpid());
  if (std::ofstream(draft, std::ios::binary).write(bytes.data(), std::ssize(bytes)).flush())
    fs::rename(draft, file, error);
  fs::remove(draft, error);
}

}  // namespace engine
