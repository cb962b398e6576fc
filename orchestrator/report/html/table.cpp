// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/html/table.h"

#include <algorithm>
#include <new>
#include <string>
#include <unordered_map>

#include <zlib.h>

#include "proxy/wire/base64.h"

namespace report {
namespace {

class PackedNumbers {
 public:
  // Adds the distance from `last`, and then updates it.
  void add(std::int64_t number, std::int64_t& last) {
    if (number < 0) return bytes_.push_back(0);
    most_ = std::max(most_, number);
    auto code = number >= last ? static_cast<std::uint64_t>(number - last) * 2 + 1
                               : static_cast<std::uint64_t>(last - number) * 2;
    last = number;
    for (; code >= 128; code >>= 7)
      bytes_.push_back(static_cast<Bytef>(code | 128));
    bytes_.push_back(static_cast<Bytef>(code));
  }

  void write(proxy::JsonLine& json) const {
    constexpr int kLevel = 4;
    uLongf size = compressBound(bytes_.size());
    std::string deflated(size, '\0');
    if (compress2(reinterpret_cast<Bytef*>(deflated.data()), &size, bytes_.data(), bytes_.size(),
                  kLevel) != Z_OK) {
      throw std::bad_alloc();
    }
    deflated.resize(size);
    json.field("max", most_)
        .field("bytes", bytes_.size())
        .word("zlib", squall::base64_of(deflated));
  }

 private:
  std::vector<Bytef> bytes_;
  std::int64_t most_ = 0;
};

// "entry 17 of term 2" has the pattern "entry 0 of term 0". A leading zero is a number of its own,
// and a long number is split, so that the pattern and the numbers give the text back.
void split_numbers(std::string_view text, std::string& pattern,
                   std::vector<std::int64_t>& numbers) {
  pattern.clear();
  numbers.clear();
  bool in_number = false;
  for (const char c : text) {
    const bool is_digit = c >= '0' && c <= '9';
    if (is_digit && in_number && numbers.back() > 0 && numbers.back() < 100'000'000) {
      numbers.back() = numbers.back() * 10 + (c - '0');
    } else {
      pattern += is_digit ? '0' : c;
      if (is_digit) numbers.push_back(c - '0');
    }
    in_number = is_digit;
  }
}

}  // namespace

TableWriter::TableWriter(proxy::JsonLine& json, std::string_view name, std::size_t rows,
                         bool packed)
    : json_(json), rows_(rows), packed_(packed) {
  json_.begin_object(name).field("count", rows);
}

void TableWriter::groups(std::string_view name, const NumberAt& group) {
  for (std::size_t row = 0; row < rows_; ++row)
    groups_.push_back(static_cast<std::uint32_t>(group(row)));
  if (packed_) json_.field("group", name);
  numbers(name, Delta::none, [&](std::size_t row) { return groups_[row]; });
}

void TableWriter::numbers(std::string_view name, Delta delta, const NumberAt& number) {
  if (!packed_) {
    json_.begin_array(name);
    for (std::size_t row = 0; row < rows_; ++row)
      json_.element(number(row));
    json_.end_array();
    return;
  }
  PackedNumbers packed;
  std::vector<std::int64_t> last;
  for (std::size_t row = 0; row < rows_; ++row) {
    const std::size_t group = delta == Delta::group ? groups_[row] : 0;
    if (group >= last.size()) last.resize(group + 1);
    if (delta == Delta::none) last[group] = 0;
    packed.add(number(row), last[group]);
  }
  json_.begin_object(name);
  if (delta != Delta::none) json_.word("delta", delta == Delta::row ? "row" : "group");
  packed.write(json_);
  json_.end_object();
}

void TableWriter::texts(std::string_view name, const TextAt& text) {
  if (!packed_) {
    json_.begin_array(name);
    for (std::size_t row = 0; row < rows_; ++row)
      json_.element(text(row));
    json_.end_array();
    return;
  }
  std::unordered_map<std::string, std::uint32_t> patterns;
  std::vector<std::uint32_t> pattern_of;        // by row
  std::vector<std::vector<std::int64_t>> last;  // the numbers of each pattern's last text
  PackedNumbers packed;
  std::string pattern;
  std::vector<std::int64_t> found;
  json_.begin_object(name).begin_array("patterns");
  for (std::size_t row = 0; row < rows_; ++row) {
    split_numbers(text(row), pattern, found);
    const auto [at, is_new] =
        patterns.try_emplace(pattern, static_cast<std::uint32_t>(last.size()));
    if (is_new) {
      json_.element(pattern);
      last.emplace_back(found.size());
    }
    pattern_of.push_back(at->second);
    for (std::size_t i = 0; i < found.size(); ++i)
      packed.add(found[i], last[at->second][i]);
  }
  json_.end_array();
  numbers("pattern", Delta::none, [&](std::size_t row) { return pattern_of[row]; });
  packed.write(json_);
  json_.end_object();
}

}  // namespace report
