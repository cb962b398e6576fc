// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/covering.h"

#include <algorithm>
#include <map>
#include <queue>

#include "raft/assert.h"

namespace scenario {
namespace {

constexpr std::size_t kAnyPart = SIZE_MAX;

std::vector<Row> product_of(const std::vector<Dimension>& dimensions) {
  std::vector<Row> rows{{}};
  for (const Dimension& dimension : dimensions) {
    RAFT_ASSERT(!dimension.empty());
    std::vector<Row> longer;
    for (const Row& row : rows) {
      for (std::size_t part = 0; part < dimension.size(); ++part)
        longer.emplace_back(row).push_back(part);
    }
    rows = std::move(longer);
  }
  return rows;
}

// Each is the row with kAnyPart in all other places.
std::set<Row> meetings_in(const Row& row, const std::set<std::size_t>& exhaustive) {
  const auto only = [&row](const std::set<std::size_t>& places) {
    Row meeting(row.size(), kAnyPart);
    for (const std::size_t place : places)
      meeting.at(place) = row[place];
    return meeting;
  };
  std::set<Row> meetings{only(exhaustive.empty() ? std::set<std::size_t>{0} : exhaustive)};
  for (std::size_t first = 0; first < row.size(); ++first) {
    for (std::size_t second = first + 1; second < row.size(); ++second)
      meetings.insert(only({first, second}));
  }
  return meetings;
}

// By row: the numbers of the meetings for which no other row needs less.
std::vector<std::vector<std::size_t>> covered_by(const std::vector<Row>& rows,
                                                 const std::vector<Dimension>& dimensions,
                                                 const std::set<std::size_t>& exhaustive) {
  struct Cheapest {
    std::size_t needs = SIZE_MAX;
    std::vector<std::size_t> rows{};
  };
  std::map<Row, Cheapest> by_meeting;
  for (std::size_t number = 0; number < rows.size(); ++number) {
    NeedSet needs;
    for (std::size_t i = 0; i < dimensions.size(); ++i)
      needs |= dimensions[i][rows[number][i]];
    for (const Row& meeting : meetings_in(rows[number], exhaustive)) {
      Cheapest& cheapest = by_meeting[meeting];
      if (needs.count() < cheapest.needs) cheapest = {needs.count()};
      if (needs.count() == cheapest.needs) cheapest.rows.push_back(number);
    }
  }
  std::vector<std::vector<std::size_t>> covered(rows.size());
  std::size_t meeting_number = 0;
  for (const auto& [meeting, cheapest] : by_meeting) {
    for (const std::size_t row : cheapest.rows)
      covered[row].push_back(meeting_number);
    ++meeting_number;
  }
  return covered;
}

}  // namespace

// It takes the row that covers the most, again and again. A row's gain only falls, so an outdated
// one is an upper bound, and only the top of the queue needs to be counted anew.
std::vector<Row> covering_rows(const std::vector<Dimension>& dimensions,
                               const std::set<std::size_t>& exhaustive) {
  RAFT_ASSERT(!dimensions.empty());
  const std::vector<Row> rows = product_of(dimensions);
  auto open = covered_by(rows, dimensions, exhaustive);
  std::vector<bool> is_covered;
  std::priority_queue<std::pair<std::size_t, std::size_t>> by_gain;  // earlier rows win a tie
  for (std::size_t row = 0; row < rows.size(); ++row) {
    if (open[row].empty()) continue;
    by_gain.emplace(open[row].size(), rows.size() - row);
    is_covered.resize(std::max(is_covered.size(), open[row].back() + 1));
  }
  std::vector<Row> chosen;
  while (!by_gain.empty()) {
    const auto [gain, rank] = by_gain.top();
    by_gain.pop();
    std::vector<std::size_t>& meetings = open[rows.size() - rank];
    std::erase_if(meetings, [&](std::size_t meeting) { return is_covered[meeting]; });
    if (meetings.size() == gain) {
      chosen.push_back(rows[rows.size() - rank]);
      for (const std::size_t meeting : meetings)
        is_covered[meeting] = true;
    } else if (!meetings.empty()) {
      by_gain.emplace(meetings.size(), rank);
    }
  }
  std::ranges::sort(chosen);
  return chosen;
}

}  // namespace scenario
