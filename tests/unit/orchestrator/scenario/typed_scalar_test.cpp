// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/typed_scalar.h"

#include <gtest/gtest.h>

namespace scenario {
namespace {

TEST(TypedScalar, booleans_and_numbers_get_the_spelling_of_json) {
  for (const auto& [yaml, json] : {std::pair("False", "false"),
                                   {"TRUE", "true"},
                                   {"0", "0"},
                                   {"-3", "-3"},
                                   {"+3", "3"},
                                   {"0.5", "0.5"},
                                   {"-.5", "-0.5"},
                                   {"5.", "5.0"},
                                   {"1E+3", "1E+3"},
                                   {"2.5e-3", "2.5e-3"},
                                   {"0x1F", "31"},
                                   {"0o17", "15"}})
    EXPECT_EQ(json_of_plain_scalar(yaml), json) << yaml;
}

TEST(TypedScalar, anything_else_is_a_text) {
  for (const char* text :
       {"", "-", ".", "no", "tRUE", "007", "1.2.3", "1e", "e3", "5s", "0x", "--1"})
    EXPECT_EQ(json_of_plain_scalar(text), std::nullopt) << text;
}

}  // namespace
}  // namespace scenario
