// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/covering.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "raft/random.h"

namespace scenario {
namespace {

NeedSet needs_of_row(const std::vector<Dimension>& dimensions, const Row& row) {
  NeedSet needs;
  for (std::size_t i = 0; i < row.size(); ++i)
    needs |= dimensions[i][row[i]];
  return needs;
}

// The first part of each dimension needs nothing, so no pair has to need more than its own parts.
std::vector<Dimension> drawn_dimensions(raft::Random& random) {
  std::vector<Dimension> dimensions(random.between(2, 5));
  for (Dimension& dimension : dimensions) {
    dimension.resize(random.between(1, 4));
    for (std::size_t part = 1; part < dimension.size(); ++part)
      dimension[part] = random.below(3) == 0 ? random.below(8) : 0;
  }
  return dimensions;
}

void expect_all_pairs(const std::vector<Dimension>& dimensions, const std::vector<Row>& rows,
                      std::size_t left, std::size_t right) {
  for (std::size_t a = 0; a < dimensions[left].size(); ++a) {
    for (std::size_t b = 0; b < dimensions[right].size(); ++b) {
      EXPECT_TRUE(std::ranges::any_of(rows, [&](const Row& row) {
        return row[left] == a && row[right] == b &&
               needs_of_row(dimensions, row) == (dimensions[left][a] | dimensions[right][b]);
      }));
    }
  }
}

// Tier: default.
TEST(Covering, each_pair_meets_in_a_row_that_needs_no_more_than_it) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE(seed);
    raft::Random random(seed);
    const std::vector<Dimension> dimensions = drawn_dimensions(random);
    const std::vector<Row> rows = covering_rows(dimensions, {});
    for (std::size_t left = 0; left < dimensions.size(); ++left) {
      for (std::size_t right = left + 1; right < dimensions.size(); ++right)
        expect_all_pairs(dimensions, rows, left, right);
    }
  }
}

// Tier: default.
TEST(Covering, takes_far_fewer_rows_than_the_product) {
  EXPECT_LE(covering_rows(std::vector(5, Dimension(4)), {}).size(), 24U);
  EXPECT_EQ(covering_rows({Dimension(3)}, {}).size(), 3U);
}

// Tier: default.
TEST(Covering, the_exhaustive_dimensions_meet_in_every_way) {
  std::set<Row> triples;
  for (const Row& row : covering_rows(std::vector(5, Dimension(3)), {0, 2, 4}))
    triples.insert({row[0], row[2], row[4]});
  EXPECT_EQ(triples.size(), 27U);
}

}  // namespace
}  // namespace scenario
