// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/crc32c.h"

#include <isa-l/crc.h>

namespace proxy {

// ISA-L leaves both inversions to its caller, and does not write to the bytes.
std::uint32_t crc32c(std::string_view bytes, std::uint32_t seed) {
  auto* data = reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data()));
  return ~crc32_iscsi(data, static_cast<int>(bytes.size()), ~seed);
}

}  // namespace proxy
