// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/result.h"

#include <memory>
#include <stdexcept>

#include <gtest/gtest.h>

namespace {

using squall::Error;
using squall::Result;

Result<int> half(int number) {
  if (number % 2 != 0) return Error{"an odd number has no half"};
  return number / 2;
}

Result<void> refuse(bool refused) {
  if (refused) return Error{"refused"};
  return {};
}

TEST(Result, holds_a_value_or_the_reason_of_the_failure) {
  ASSERT_TRUE(half(4));
  EXPECT_EQ(*half(4), 2);
  ASSERT_FALSE(half(3));
  EXPECT_EQ(half(3).error(), "an odd number has no half");
}

TEST(Result, throws_on_an_access_to_what_it_does_not_hold) {
  Result<std::string> failed = Error{"refused"};
  EXPECT_THROW((void)*failed, std::logic_error);
  EXPECT_THROW((void)*std::as_const(failed), std::logic_error);
  EXPECT_THROW((void)failed->size(), std::logic_error);
  EXPECT_THROW((void)*std::move(failed), std::logic_error);
  EXPECT_THROW((void)half(4).error(), std::logic_error);
}

TEST(Result, gives_its_value_away) {
  Result<std::unique_ptr<int>> made = std::make_unique<int>(7);
  const std::unique_ptr<int> taken = *std::move(made);
  EXPECT_EQ(*taken, 7);
}

TEST(Result, can_hold_a_string_as_its_value) {
  const Result<std::string> text = std::string("n1");
  ASSERT_TRUE(text);
  EXPECT_EQ(text->size(), 2u);
}

TEST(Result, of_void_says_whether_the_operation_succeeded) {
  EXPECT_TRUE(refuse(false));
  EXPECT_FALSE(refuse(true));
  EXPECT_EQ(refuse(true).error(), "refused");
}

}  // namespace
