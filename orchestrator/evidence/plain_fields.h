// SPDX-License-Identifier: Apache-2.0
// Reads the fields of a line straight from its text, in the order in which squall writes them. That
// is several times faster than parsing the line first (json_record.h), and the lines that make up
// nearly all of a run's evidence are read this way.
//
// It declines a line whose fields have another order, a line with a field that the reader does not
// ask for, with spaces between tokens, escapes or characters outside ASCII, and a line that is not
// JSON. The caller then reads the line with Fields, which has the same functions. So this class
// accepts nothing that Fields would refuse.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

#include "node/encoding/digest.h"
#include "node/protocol/protocol.h"
#include "orchestrator/evidence/line_reader.h"
#include "raft/types.h"

namespace evidence {

// Mark a function that uses this class [[gnu::flatten]]: the compiler then compares each name as a
// constant, without a call.
class PlainFields {
 public:
  // `line` must come from LineReader, which allows reading beyond its end.
  explicit PlainFields(std::string_view line) : at_(line.data()), end_(at_ + line.size()) {
    open('{');
  }

  // Reads the end that all lines have (proxy/wire/log_line.h). Returns whether the whole line was
  // read. If not, the line is declined and the values read are invalid.
  bool finish() {
    skip_number("seq");
    skip_text("crc");
    close('}');
    return at_ == end_;
  }
  void decline() { at_ = kDeclined + 1; }
  void fail(std::string_view) { decline(); }

  // Whether this is the next field.
  // A null fails to read as any type, which sends its line to Fields.
  static bool is_null(std::string_view) { return false; }
  bool has(std::string_view name) const {
    return *at_ == '"' && std::memcmp(at_ + 1, name.data(), name.size()) == 0 &&
           at_[name.size() + 1] == '"' && at_[name.size() + 2] == ':';
  }

  std::uint64_t number(std::string_view name) {
    enter(name);
    return next_number();
  }
  std::string_view view(std::string_view name) {
    enter(name);
    return next_text();
  }
  std::uint64_t digest(std::string_view name) {
    enter(name);
    return next_digest();
  }
  raft::NodeId node(std::string_view name) {
    enter(name);
    return next_node();
  }
  raft::NodeId node_or_null(std::string_view name) {
    enter(name);
    return *at_ == 'n' ? (next_word("null"), raft::NodeId{}) : next_node();
  }
  bool flag(std::string_view name) {
    enter(name);
    const bool is_true = *at_ == 't';
    next_word(is_true ? "true" : "false");
    return is_true;
  }
  raft::Index index(std::string_view name) { return {number(name)}; }
  raft::Term term(std::string_view name) { return {number(name)}; }
  raft::Time time(std::string_view name) {
    return raft::Time{static_cast<std::int64_t>(number(name))};
  }
  std::uint32_t small(std::string_view name) {
    const std::uint64_t value = number(name);
    if (value > UINT32_MAX) decline();
    return static_cast<std::uint32_t>(value);
  }
  // Fields that no reader needs.
  void skip_text(std::string_view name) { view(name); }
  void skip_number(std::string_view name) { number(name); }

  // Calls read(*this) for the fields of the object that this field holds.
  template <class Read>
  void object(std::string_view name, const Read& read) {
    enter(name);
    open('{');
    read(*this);
    close('}');
  }
  // Calls read(name of a field, *this) for each field of that object.
  template <class Read>
  void each_field(std::string_view name, const Read& read) {
    enter(name);
    open('{');
    while (*at_ == '"') {
      const std::string_view field = text();
      if (*at_++ != ':') return decline();
      read(field, *this);
    }
    close('}');
  }
  // Calls read(*this) for each array in the array that this field holds. It reads the elements with
  // the functions below.
  template <class Read>
  void each_array(std::string_view name, const Read& read) {
    enter(name);
    open('[');
    while (*at_ == '[') {
      open('[');
      read(*this);
      close(']');
    }
    close(']');
  }

  bool has_next() const { return *at_ != ']'; }
  std::uint64_t next_number(std::string_view = {}) {
    constexpr std::ptrdiff_t kMostDigits = 19;  // these fit into 64 bits
    const char* at = at_;
    std::uint64_t value = 0;
    for (; *at >= '0' && *at <= '9'; ++at)
      value = value * 10 + static_cast<std::uint64_t>(*at - '0');
    const std::ptrdiff_t digits = at - at_;
    if (digits == 0 || digits > kMostDigits || (*at_ == '0' && digits > 1)) {
      decline();
      return 0;
    }
    at_ = at;
    after_value();
    return value;
  }
  std::string_view next_text(std::string_view = {}) {
    const std::string_view value = text();
    after_value();
    return value;
  }
  std::uint64_t next_digest(std::string_view = {}) {
    constexpr std::size_t kDigits = 16;
    const auto digest = node::digest_from_text({at_ + 1, kDigits});
    if (*at_ != '"' || at_[kDigits + 1] != '"' || !digest) {
      decline();
      return 0;
    }
    at_ += kDigits + 2;
    after_value();
    return *digest;
  }

 private:
  // After a line is declined, the position points here, where every further read fails, too.
  static constexpr char kDeclined[LineReader::kOverrun + 2] = "\n\n";

  void enter(std::string_view name) {
    if (!has(name)) return decline();
    at_ += name.size() + 3;
  }
  void open(char bracket) {
    if (*at_ != bracket) return decline();
    ++at_;
  }
  void close(char bracket) {
    if (*at_ != bracket || at_[-1] == ',') return decline();
    ++at_;
    after_value();
  }
  void after_value() {
    if (*at_ == ',') {
      ++at_;
    } else if (*at_ != '}' && *at_ != ']' && at_ != end_) {
      decline();
    }
  }
  void next_word(std::string_view word) {
    if (std::memcmp(at_, word.data(), word.size()) != 0) return decline();
    at_ += word.size();
    after_value();
  }
  raft::NodeId next_node() {
    const auto node = node::node_from_name(next_text());
    if (node.value_or(raft::NodeId{}) == raft::NodeId{}) decline();
    return node.value_or(raft::NodeId{});
  }
  // A string without escapes; the newline after the line ends one that is not closed.
  std::string_view text() {
    if (*at_ != '"') {
      decline();
      return {};
    }
    const char* begin = at_ + 1;
    const char* at = begin;
    while (!find_end_of_text(at))
      at += kAtOnce;
    if (*at != '"') {
      decline();
      return {};
    }
    at_ = at + 1;
    return {begin, static_cast<std::size_t>(at - begin)};
  }
  // Whether a plain text ends in the next kAtOnce bytes: at a quotation mark, a backslash, a
  // control character or one outside ASCII (which is negative here). Then moves `at` there.
  static bool find_end_of_text(const char*& at) {
    using Bytes [[gnu::vector_size(kAtOnce)]] = signed char;
    Bytes bytes;
    std::memcpy(&bytes, at, kAtOnce);
    const Bytes ends = (bytes < 0x20) | (bytes == '"') | (bytes == '\\');
    std::uint64_t halves[2];
    std::memcpy(halves, &ends, kAtOnce);
    if ((halves[0] | halves[1]) == 0) return false;
    if constexpr (std::endian::native == std::endian::little) {
      at += halves[0] != 0 ? std::countr_zero(halves[0]) / 8 : 8 + std::countr_zero(halves[1]) / 8;
    } else {
      at += halves[0] != 0 ? std::countl_zero(halves[0]) / 8 : 8 + std::countl_zero(halves[1]) / 8;
    }
    return true;
  }

  static constexpr std::size_t kAtOnce = 16;
  const char* at_;
  const char* end_;
};

}  // namespace evidence
