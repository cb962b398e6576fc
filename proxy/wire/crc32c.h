// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

namespace proxy {

// CRC-32C (Castagnoli, RFC 3720 appendix B.4) of `bytes`. `seed` is the checksum of the bytes
// before them, so crc32c(b, crc32c(a)) == crc32c(a + b). They are fewer than 2 GiB.
std::uint32_t crc32c(std::string_view bytes, std::uint32_t seed = 0);

}  // namespace proxy
