// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/json/json_record.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <new>

#include <simdjson.h>

namespace json {

namespace dom = simdjson::dom;

// Owns simdjson's parser, whose buffer holds the strings that the cells refer to. Every line of the
// evidence passes through it, so a slower parser would take most of the time of the checks.
class JsonRecord::Parser {
 public:
  Parser() : parser_(kMaxBytes) {
    if (parser_.allocate(kInitialBytes, kMaxDepth) != simdjson::SUCCESS) throw std::bad_alloc();
  }

  bool parse(std::string_view line, JsonRecord& record) {
    text_.assign(line);
    text_.append(simdjson::SIMDJSON_PADDING, '\0');
    dom::element object;
    if (parser_.parse(text_.data(), line.size(), false).get(object) || !object.is_object()) {
      return false;
    }
    add(object, {}, record.cells_);
    return true;
  }

 private:
  static constexpr std::size_t kInitialBytes = 4096;  // of simdjson's buffer
  static constexpr std::size_t kMaxDepth = 32;
  static constexpr std::size_t kMaxBytes = std::numeric_limits<std::uint32_t>::max();

  using Cells = std::vector<Cell>;

  // Appends the value and, after it, its children.
  static void add(const dom::element& value, std::string_view name, Cells& cells) {
    const std::size_t at = cells.size();
    Cell& cell = cells.emplace_back();
    cell.name = name;
    switch (value.type()) {
      case dom::element_type::ARRAY:
        cell.kind = Kind::array;
        for (const dom::element element : dom::array(value))
          add(element, {}, cells);
        break;
      case dom::element_type::OBJECT:
        cell.kind = Kind::object;
        for (const dom::key_value_pair field : dom::object(value))
          add(field.value, field.key, cells);
        break;
      case dom::element_type::STRING:
        cell.kind = Kind::text;
        cell.text = std::string_view(value);
        break;
      case dom::element_type::NULL_VALUE:
        cell.kind = Kind::null;
        break;
      case dom::element_type::BOOL:
        cell.kind = Kind::flag;
        cell.value = bool(value) ? 1 : 0;
        break;
      case dom::element_type::UINT64:
        cell.kind = Kind::number;
        cell.value = std::uint64_t(value);
        break;
      case dom::element_type::INT64:
        // simdjson uses this type for every number that fits, positive ones included.
        cell.kind = std::int64_t(value) < 0 ? Kind::negative : Kind::number;
        cell.value = static_cast<std::uint64_t>(std::int64_t(value));
        break;
      default:  // DOUBLE. Later versions add BIGINT, which only a parser that asks for it gets.
        cell.kind = Kind::real;
        cell.value = std::bit_cast<std::uint64_t>(double(value));
        break;
    }
    cells[at].end = static_cast<std::uint32_t>(cells.size());
  }

  dom::parser parser_;
  std::string text_;  // the line with the padding that simdjson needs
};

JsonRecord::JsonRecord() : parser_(std::make_unique<Parser>()) {}
JsonRecord::~JsonRecord() = default;

bool JsonRecord::parse(std::string_view line) {
  cells_.clear();
  cursor_ = 0;
  return parser_->parse(line, *this);
}

std::string_view JsonRecord::repeated_name() const {
  std::vector<std::string_view> names;
  for (std::size_t at = 0; at < cells_.size(); ++at) {
    if (cells_[at].kind != Kind::object) continue;
    names.clear();
    for (std::size_t i = at + 1; i < cells_[at].end; i = cells_[i].end)
      names.push_back(cells_[i].name);
    std::sort(names.begin(), names.end());
    const auto twice = std::adjacent_find(names.begin(), names.end());
    if (twice != names.end()) return *twice;
  }
  return {};
}

std::optional<std::uint64_t> JsonValue::number() const {
  if (!record_ || record_->cells_[at_].kind != JsonRecord::Kind::number) return std::nullopt;
  return record_->cells_[at_].value;
}

std::optional<std::int64_t> JsonValue::integer() const {
  if (!record_) return std::nullopt;
  const JsonRecord::Cell& cell = record_->cells_[at_];
  const auto value = static_cast<std::int64_t>(cell.value);
  if (cell.kind == JsonRecord::Kind::negative) return value;
  if (cell.kind != JsonRecord::Kind::number || value < 0) return std::nullopt;
  return value;
}

std::optional<double> JsonValue::real() const {
  if (const auto whole = number()) return static_cast<double>(*whole);
  if (const auto negative = integer()) return static_cast<double>(*negative);
  if (!record_ || record_->cells_[at_].kind != JsonRecord::Kind::real) return std::nullopt;
  return std::bit_cast<double>(record_->cells_[at_].value);
}

std::optional<bool> JsonValue::flag() const {
  if (!record_ || record_->cells_[at_].kind != JsonRecord::Kind::flag) return std::nullopt;
  return record_->cells_[at_].value != 0;
}

std::optional<std::string_view> JsonValue::text() const {
  if (!record_ || record_->cells_[at_].kind != JsonRecord::Kind::text) return std::nullopt;
  return record_->cells_[at_].text;
}

bool JsonValue::is_null() const {
  return !record_ || record_->cells_[at_].kind == JsonRecord::Kind::null;
}

bool JsonValue::is_array() const {
  return record_ && record_->cells_[at_].kind == JsonRecord::Kind::array;
}

bool JsonValue::is_object() const {
  return record_ && record_->cells_[at_].kind == JsonRecord::Kind::object;
}

// Readers mostly ask for fields in the order of the line. So the search in the root object starts
// at the last field found and wraps around.
JsonValue JsonValue::field(std::string_view name) const {
  if (!is_object()) return {};
  const auto& cells = record_->cells_;
  const std::uint32_t end = cells[at_].end;
  const std::uint32_t start = at_ == 0 && record_->cursor_ > 0 ? record_->cursor_ : at_ + 1;
  const auto look = [&](std::uint32_t from, std::uint32_t to) -> JsonValue {
    for (std::uint32_t i = from; i < to; i = cells[i].end) {
      if (cells[i].name != name) continue;
      if (at_ == 0) record_->cursor_ = i;
      return {record_, i, at_};
    }
    return {};
  };
  const JsonValue after = look(start, end);
  return after ? after : look(at_ + 1, start);
}

JsonValue JsonValue::first() const {
  if (!(is_array() || is_object()) || record_->cells_[at_].end == at_ + 1) return {};
  return {record_, at_ + 1, at_};
}

JsonValue JsonValue::next() const {
  if (!record_) return {};
  const std::uint32_t next = record_->cells_[at_].end;
  if (next >= record_->cells_[parent_].end) return {};
  return {record_, next, parent_};
}

std::string_view JsonValue::name() const {
  return record_ ? record_->cells_[at_].name : std::string_view();
}

}  // namespace json
