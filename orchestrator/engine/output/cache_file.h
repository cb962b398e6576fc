// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
// Files in ~/.cache/squall. squall works without them, so no function here reports an error.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace engine {

// Several uses may share a file, so that the cache needs no cleaning. Empty if there is no cache.
std::filesystem::path cache_file(std::string_view folder, std::string_view use);

// A reader sees the old bytes or the new ones. Only the user can open the folder.
void store_in_cache(const std::filesystem::path& file, std::string_view bytes);

// The bytes that were stored. Nothing if the file is missing or damaged.
std::optional<std::string> read_from_cache(const std::filesystem::path& file);

}  // namespace engine
