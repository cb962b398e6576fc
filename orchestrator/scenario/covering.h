// SPDX-License-Identifier: Apache-2.0
// Chooses few combinations of parts in which each pair of parts meets: a covering array. Pure.
//
// A kind skips a combination if it lacks what one part needs. The other parts must not lose their
// meeting to that, so only the combinations that need the least count for a pair. With
//
//   misses:  a_write, a_delete (needs delete)      returns: idle, under_load
//
// the pair (cut_off, idle) gets the row (cut_off, a_write, idle), even though
// (cut_off, a_delete, idle) is there too.
#pragma once

#include <bitset>
#include <cstddef>
#include <set>
#include <vector>

namespace scenario {

using NeedSet = std::bitset<256>;
using Dimension = std::vector<NeedSet>;  // by part
using Row = std::vector<std::size_t>;    // by dimension: the number of its part

// In ascending order. It looks at the whole product, so the caller limits that. The parts of the
// dimensions `exhaustive` also meet in every way. Precondition: no dimension is empty.
std::vector<Row> covering_rows(const std::vector<Dimension>& dimensions,
                               const std::set<std::size_t>& exhaustive);

}  // namespace scenario
