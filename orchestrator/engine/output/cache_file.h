// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
// Files in ~/.cache/squall. squall works without them, so no function here reports an error.
#pragma once

#include <filesystem>
#include <string_view>

namespace engine {

// Several uses may share a file, so that the cache needs no cleaning. Empty if there is no cache.
std::filesystem::path cache_file(std::string_view folder, std::string_view use);

// A reader sees the old bytes or the new ones. Only the user can open the folder.
void store_in_cache(const std::filesystem::path& file, std::string_view bytes);

}  // namespace engine
