// SPDX-License-Identifier: Apache-2.0
// The versions of the log file and of the snapshot file. A node writes kFileVersion and reads every
// version up to it. Version 1 differs only in its headers, which name no owner.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace node {

inline constexpr std::uint32_t kOwnerlessVersion = 1;
inline constexpr std::uint32_t kFileVersion = 2;

// A later release wrote the file. It may be intact, so this is not a CorruptLog.
class NewerVersion : public std::runtime_error {
 public:
  NewerVersion(const std::string& file, std::uint32_t version);
};

}  // namespace node
