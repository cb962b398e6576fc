// SPDX-License-Identifier: Apache-2.0
// Writes a table as a JSON object with one field per column. A plain column is an array. A packed
// column needs about a byte per row or less; docs/reference/report-data.md defines it, and
// page/src/table.js reads it.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "proxy/wire/json.h"

namespace report {

class TableWriter {
 public:
  // Packing subtracts an earlier number from each number. Choose the one that is most often close.
  enum class Delta : std::uint8_t {
    none,
    row,    // that of the row before
    group,  // that of the last row of the same group
  };
  using NumberAt = std::function<std::int64_t(std::size_t row)>;  // at least 0, or -1 for none
  using TextAt = std::function<std::string_view(std::size_t row)>;

  // Begins the field `name` of `json`. Call end() after the last column.
  TableWriter(proxy::JsonLine& json, std::string_view name, std::size_t rows, bool packed);
  void end() { json_.end_object(); }

  // The column of small numbers that defines the groups. It precedes any column with Delta::group.
  void groups(std::string_view name, const NumberAt& group);
  void numbers(std::string_view name, Delta delta, const NumberAt& number);
  void texts(std::string_view name, const TextAt& text);

 private:
  proxy::JsonLine& json_;
  std::size_t rows_;
  bool packed_;
  std::vector<std::uint32_t> groups_;  // by row
};

}  // namespace report
