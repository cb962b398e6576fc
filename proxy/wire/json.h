// SPDX-License-Identifier: Apache-2.0
// Writes JSON, one object per line: the format of all evidence. Lines are appended to a string of
// the caller, so that one write can store all lines of a step. Simulated runs spend most of their
// time writing evidence, so JsonLine writes each field directly into the string.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>

namespace proxy {

// A time since 1970 as a JSON string in RFC 3339 format, "2026-11-21T00:01:54.123456Z". Works for
// the years 0 to 9999.
using UtcJson = std::array<char, 29>;
UtcJson utc_json(std::chrono::microseconds since_1970);

// One line, {"name":value,...}\n, with the fields in the order of the calls. The caller closes
// each object and array that it opens and calls end_line() last; before that, the string has
// undefined bytes at its end. Names are ASCII without quotes. Any text is a valid value: it is
// escaped, and bytes that are not UTF-8 become U+FFFD.
class JsonLine {
 public:
  explicit JsonLine(std::string& out) : out_(out), size_(out.size()) { put('{'); }
  // A line that begins with `fields`, as fields_of() returned them.
  JsonLine(std::string& out, std::string_view fields)
      : out_(out), size_(out.size()), first_(false) {
    put(fields);
  }
  // The first fields of many lines, to be written only once. `write(line)` appends them.
  template <typename Write>
  static std::string fields_of(Write&& write) {
    std::string text;
    JsonLine line(text);
    write(line);
    text.resize(line.size_);
    return text;
  }

  // A text, an integer, a bool or a double. Infinity and NaN become null.
  template <typename Value>
  JsonLine& field(std::string_view name, const Value& value) {
    begin_field(name);
    append(value);
    return *this;
  }
  // A text without characters to escape, such as a word of the program. Faster than field().
  JsonLine& word(std::string_view name, std::string_view text) {
    begin_field(name);
    char* at = room(text.size() + 2);
    *at = '"';
    std::memcpy(at + 1, text.data(), text.size());
    at[text.size() + 1] = '"';
    size_ += text.size() + 2;
    return *this;
  }
  // `json` must be valid JSON; it is written unchanged.
  JsonLine& raw(std::string_view name, std::string_view json) {
    begin_field(name);
    put(json);
    return *this;
  }
  // A time in the format of utc_json().
  JsonLine& utc(std::string_view name, std::chrono::microseconds since_1970) {
    const UtcJson text = utc_json(since_1970);
    return raw(name, {text.data(), text.size()});
  }

  JsonLine& begin_object(std::string_view name) { return open(name, '{'); }
  JsonLine& begin_array(std::string_view name) { return open(name, '['); }

  // The next value of an open array.
  template <typename Value>
  JsonLine& element(const Value& value) {
    separate();
    append(value);
    return *this;
  }
  JsonLine& begin_object() { return open('{'); }
  JsonLine& begin_array() { return open('['); }

  // A whole array, of what `shown` makes of each item.
  template <typename Items, typename Shown = std::identity>
  JsonLine& array(std::string_view name, const Items& items, const Shown& shown = {}) {
    begin_array(name);
    for (const auto& item : items)
      element(shown(item));
    return end_array();
  }

  JsonLine& end_object() { return close('}'); }
  JsonLine& end_array() { return close(']'); }

  void end_line() {
    put("}\n");
    out_.resize(size_);
  }

 private:
  JsonLine& open(std::string_view name, char bracket) {
    begin_field(name);
    put(bracket);
    first_ = true;
    return *this;
  }
  JsonLine& open(char bracket) {
    separate();
    put(bracket);
    first_ = true;
    return *this;
  }
  JsonLine& close(char bracket) {
    put(bracket);
    first_ = false;
    return *this;
  }

  // Returns the place for the next bytes and ensures room for `most`. The caller advances size_.
  char* room(std::size_t most) {
    if (out_.size() - size_ < most) grow(most);
    return out_.data() + size_;
  }
  void grow(std::size_t most);
  void put(char byte) {
    *room(1) = byte;
    ++size_;
  }
  void put(std::string_view bytes) {
    std::memcpy(room(bytes.size()), bytes.data(), bytes.size());
    size_ += bytes.size();
  }

  void separate() {
    if (!first_) put(',');
    first_ = false;
  }
  // Always inlined, because callers know the length of the name at compile time.
  [[gnu::always_inline]] void begin_field(std::string_view name) {
    char* at = room(name.size() + 4);
    std::size_t size = name.size() + 3;
    if (!first_) {
      *at++ = ',';
      ++size;
    }
    first_ = false;
    *at++ = '"';
    std::memcpy(at, name.data(), name.size());
    at[name.size()] = '"';
    at[name.size() + 1] = ':';
    size_ += size;
  }

  void append(std::string_view text);
  void append_escaped(std::string_view text);
  void append(double value);
  void append_signed(std::int64_t value);
  void append_unsigned(std::uint64_t value);
  // Constrained, so that pointers and characters do not convert to bool or to a number.
  template <std::same_as<bool> Bool>
  void append(Bool value) {
    put(value ? std::string_view("true") : std::string_view("false"));
  }
  template <std::signed_integral Integer>
  requires(!std::same_as<Integer, char>) void append(Integer value) { append_signed(value); }
  template <std::unsigned_integral Integer>
  requires(!std::same_as<Integer, bool> &&
           !std::same_as<Integer, char>) void append(Integer value) {
    append_unsigned(value);
  }

  std::string& out_;   // longer than its content until end_line()
  std::size_t size_;   // of the content of out_
  bool first_ = true;  // the innermost open object or array is empty
};

}  // namespace proxy
