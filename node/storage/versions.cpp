// SPDX-License-Identifier: Apache-2.0
#include "node/storage/versions.h"

#include <fmt/format.h>

namespace node {

NewerVersion::NewerVersion(const std::string& file, std::uint32_t version)
    : std::runtime_error(
          fmt::format("{} has version {}, but this squall reads versions up to {}; use a newer one",
                      file, version, kFileVersion)) {}

}  // namespace node
