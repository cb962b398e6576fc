// SPDX-License-Identifier: Apache-2.0
// Numbers as bytes, least significant byte first on every machine: the form of everything that is
// stored or digested.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace node {

// The bytes of one number. The view lasts as long as this object.
template <class Unsigned>
class LittleEndian {
 public:
  explicit LittleEndian(Unsigned value) {
    std::memcpy(bytes_.data(), &value, sizeof value);
    if constexpr (std::endian::native == std::endian::big)
      std::reverse(bytes_.begin(), bytes_.end());
  }
  operator std::string_view() const { return {bytes_.data(), bytes_.size()}; }

 private:
  std::array<char, sizeof(Unsigned)> bytes_{};
};

inline void append_u8(std::string& out, std::uint8_t value) {
  out += static_cast<char>(value);
}
inline void append_u32(std::string& out, std::uint32_t value) {
  out += LittleEndian(value);
}
inline void append_u64(std::string& out, std::uint64_t value) {
  out += LittleEndian(value);
}

// Reads numbers and byte strings from untrusted bytes, front to back. A read past the end returns 0
// or an empty string and makes ok() false from then on, so one check after the last read suffices.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  bool ok() const { return ok_; }
  std::size_t remaining() const { return rest_.size(); }
  // Makes ok() false, for a caller that read an invalid value.
  void fail() {
    ok_ = false;
    rest_ = {};
  }

  std::uint8_t u8() { return number<std::uint8_t>(); }
  std::uint32_t u32() { return number<std::uint32_t>(); }
  std::uint64_t u64() { return number<std::uint64_t>(); }

  template <class Unsigned>
  Unsigned number() {
    const std::string_view read = bytes(sizeof(Unsigned));
    if (read.empty()) return 0;
    std::array<char, sizeof(Unsigned)> own{};
    std::memcpy(own.data(), read.data(), own.size());
    if constexpr (std::endian::native == std::endian::big) std::reverse(own.begin(), own.end());
    return std::bit_cast<Unsigned>(own);
  }
  std::string_view bytes(std::size_t size) {
    if (size > rest_.size()) {
      fail();
      return {};
    }
    const std::string_view read = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return read;
  }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

}  // namespace node
