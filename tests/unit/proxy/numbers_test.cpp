// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/numbers.h"

#include <cstdint>

#include <gtest/gtest.h>

namespace squall {
namespace {

TEST(NumbersInText, AWholeTextHasNothingElse) {
  EXPECT_EQ(parse_number<int>("-12"), -12);
  EXPECT_EQ(parse_number<unsigned>("fF", kHexadecimal), 255U);
  EXPECT_EQ(parse_number<double>("0.5"), 0.5);
  for (const char* text : {"", " 1", "1 ", "+1", "-1", "0x1", "1.0", "256"})
    EXPECT_EQ(parse_number<std::uint8_t>(text), std::nullopt) << text;
}

TEST(NumbersInText, TakingANumberLeavesTheRest) {
  std::string_view text = "12 kB";
  EXPECT_EQ(leading_number<int>(text), 12);
  EXPECT_EQ(take_number<int>(text), 12);
  EXPECT_EQ(take_number<int>(text), std::nullopt);
  EXPECT_EQ(text, " kB");
}

}  // namespace
}  // namespace squall
