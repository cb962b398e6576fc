// SPDX-License-Identifier: Apache-2.0
// SipHash-2-4 (Aumasson and Bernstein, 2012). Without the key, a hash confirms no guess of its
// text.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <string_view>

namespace commands {

using SipKey = std::array<std::uint64_t, 2>;

constexpr std::uint64_t siphash(const SipKey& key, std::string_view text) {
  std::array<std::uint64_t, 4> v{key[0] ^ 0x736f6d6570736575U, key[1] ^ 0x646f72616e646f6dU,
                                 key[0] ^ 0x6c7967656e657261U, key[1] ^ 0x7465646279746573U};
  const auto mix = [](std::uint64_t& sum, std::uint64_t& other, int bits) {
    sum += other;
    other = std::rotl(other, bits) ^ sum;
  };
  const auto rounds = [&](int count) {
    for (; count > 0; --count) {
      mix(v[0], v[1], 13);
      mix(v[2], v[3], 16);
      v[0] = std::rotl(v[0], 32);
      mix(v[0], v[3], 21);
      mix(v[2], v[1], 17);
      v[2] = std::rotl(v[2], 32);
    }
  };
  for (std::size_t at = 0; at <= text.size(); at += 8) {
    const std::string_view bytes = text.substr(at, 8);
    std::uint64_t word = bytes.size() < 8 ? std::uint64_t{text.size()} << 56U : 0;
    for (std::size_t index = 0; index < bytes.size(); ++index)
      word |= std::uint64_t{static_cast<unsigned char>(bytes[index])} << (8 * index);
    v[3] ^= word;
    rounds(2);
    v[0] ^= word;
  }
  v[2] ^= 0xffU;
  rounds(4);
  return v[0] ^ v[1] ^ v[2] ^ v[3];
}

// The example in the paper's appendix.
static_assert(siphash({0x0706050403020100U, 0x0f0e0d0c0b0a0908U},
                      {"\x00\x01\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b\x0c\x0d\x0e", 15}) ==
              0xa129ca6149be45e5U);

}  // namespace commands
