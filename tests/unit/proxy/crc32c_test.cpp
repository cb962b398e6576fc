// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/crc32c.h"

#include <algorithm>
#include <random>
#include <string>

#include <gtest/gtest.h>

namespace proxy {
namespace {

TEST(Crc32c, matches_the_examples_of_rfc_3720) {
  std::string ascending;
  for (char byte = 0; byte < 32; ++byte)
    ascending += byte;
  const std::string descending(ascending.rbegin(), ascending.rend());
  std::string read_command(48, '\0');  // an iSCSI SCSI Read (10) Command PDU
  read_command[0] = 0x01;
  read_command[1] = static_cast<char>(0xC0);
  read_command[16] = 0x14;
  read_command[22] = 0x04;
  read_command[27] = 0x14;
  read_command[31] = 0x18;
  read_command[32] = 0x28;
  read_command[40] = 0x02;

  EXPECT_EQ(crc32c(std::string(32, '\0'), 0), 0x8A9136AAU);
  EXPECT_EQ(crc32c(std::string(32, '\xFF'), 0), 0x62A8AB43U);
  EXPECT_EQ(crc32c(ascending, 0), 0x46DD794EU);
  EXPECT_EQ(crc32c(descending, 0), 0x113FDB5CU);
  EXPECT_EQ(crc32c(read_command, 0), 0xD9963A56U);
}

TEST(Crc32c, matches_the_catalogued_check_value) {
  EXPECT_EQ(crc32c("", 0), 0U);
  EXPECT_EQ(crc32c("123456789", 0), 0xE3069283U);
}

TEST(Crc32c, continues_from_an_earlier_checksum) {
  const std::string bytes = "the quick brown fox jumps over the lazy dog";
  const std::uint32_t whole = crc32c(bytes, 0);
  for (std::size_t cut = 0; cut <= bytes.size(); ++cut) {
    const std::uint32_t head = crc32c(std::string_view(bytes).substr(0, cut), 0);
    EXPECT_EQ(crc32c(std::string_view(bytes).substr(cut), head), whole) << "cut at " << cut;
  }
}

}  // namespace
}  // namespace proxy
