// SPDX-License-Identifier: Apache-2.0
// Debian's protoc comes without google/protobuf/*.proto, but its library has them compiled in.
#pragma once

#include <string>
#include <string_view>

namespace engine {

inline constexpr std::string_view kWellKnownFolder = "google/protobuf/";

// The FileDescriptorSet of those that are in this program or library.
std::string well_known_types_in(const std::string& binary);

}  // namespace engine
