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

namespace {

constexpr std::size_t kCacheChecksumBytes = 16;
constexpr std::uintmax_t kMaxCacheBytes = 32 << 20;

// Each file ends with it, because cereal allocates whatever length it reads.
std::string cache_checksum(std::string_view bytes) {
  return fmt::format("{:0{}x}", XXH64(bytes.data(), bytes.size(), 0), kCacheChecksumBytes);
}

}  // namespace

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
  if (std::ofstream(draft, std::ios::binary) << bytes << cache_checksum(bytes) << std::flush)
    fs::rename(draft, file, error);
  fs::remove(draft, error);
}

std::optional<std::string> read_from_cache(const fs::path& file) {
  std::error_code error;
  const std::uintmax_t size = fs::file_size(file, error);
  if (error || size < kCacheChecksumBytes || size > kMaxCacheBytes) return std::nullopt;
  std::string bytes(size - kCacheChecksumBytes, '\0');
  std::string checksum(kCacheChecksumBytes, '\0');
  std::ifstream(file, std::ios::binary)
      .read(bytes.data(), std::ssize(bytes))
      .read(checksum.data(), std::ssize(checksum));
  if (checksum != cache_checksum(bytes)) return std::nullopt;
  return bytes;
}

}  // namespace engine
