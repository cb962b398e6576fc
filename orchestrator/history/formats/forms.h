// SPDX-License-Identifier: Apache-2.0
// Reads the values of EDN (github.com/edn-format/edn) and JSON, the two notations of client
// histories. Only their separators differ, so one reader serves both. It accepts some texts that
// neither notation allows, such as a list with missing commas.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace linearizability {

// A value that is not a collection.
struct Scalar {
  enum class Kind : std::uint8_t {
    absent,
    nil,   // null in JSON
    text,  // a string, without its quotes
    atom,  // a number, a keyword, true or false
  };
  Kind kind = Kind::absent;
  std::string_view text;

  bool is_empty() const { return kind == Kind::absent || kind == Kind::nil; }
  friend bool operator==(const Scalar&, const Scalar&) = default;
};

class FormReader;

// A value of any kind. Refers to the reader, and is valid until the reader's next clear().
class Form {
 public:
  Form() = default;  // an absent value

  bool is_absent() const { return reader_ == nullptr; }
  bool is_list() const;  // also a vector or a set
  bool is_map() const;
  bool is_scalar() const { return !is_list() && !is_map(); }
  Scalar scalar() const;  // absent for a collection

  // The items of a list; of a map its keys and values in turn. Absent at the end.
  Form first() const;
  Form next() const;
  // The number of items, counted up to `most`.
  std::size_t size(std::size_t most = 4) const;
  // The value under `name` in a map: the keyword :name or the string "name".
  Form field(std::string_view name) const;

 private:
  friend class FormReader;
  Form(const FormReader* reader, std::uint32_t at, std::uint32_t end)
      : reader_(reader), at_(at), end_(end) {}

  const FormReader* reader_ = nullptr;
  std::uint32_t at_ = 0;   // its cell
  std::uint32_t end_ = 0;  // the end of the collection that contains it
};

class FormReader {
 public:
  explicit FormReader(std::string_view text);

  std::uint32_t line() const { return line_; }
  // The first error, or an empty string. After an error the reader is at the end of the text.
  const std::string& error() const { return error_; }
  // Records the error if it is the first. Always returns false, for `return fail(...)`.
  bool fail(std::string error);

  struct Place {
    std::size_t offset = 0;
    std::uint32_t line = 1;
  };
  Place place() const { return {static_cast<std::size_t>(at_ - text_.data()), line_}; }
  void go_to(const Place& place);

  // Skips whitespace, commas, comments, discarded forms (#_) and tags. Returns the next character,
  // or '\0' at the end.
  char peek();
  // Skips the character that peek() returned.
  void next() { ++at_; }
  // Skips whitespace within the line. Returns false at the end of the line.
  bool more_in_line();
  // The rest of the line. Stays before its end.
  std::string_view rest_of_line() const;
  // Skips the rest of the line, but not its end.
  void skip_line();
  // Skips the end of a line, if the reader is there. Returns false at the end of the text.
  bool begin_line();

  // Reads the next value. False after an error, also at the end of the text.
  bool read(Form& form);
  // Forgets the values read so far.
  void clear();

 private:
  friend class Form;
  enum class Kind : std::uint8_t { nil, text, atom, list, map };
  // A collection is followed by the cells of its items.
  struct Cell {
    Kind kind = Kind::nil;
    std::uint32_t end = 0;  // the cell after this value
    std::string_view text;
  };

  void discard();
  bool skip_form();
  bool scalar(Cell& cell);
  bool string(std::string_view& text);
  bool unescape(std::string_view raw, std::string& text);
  std::string_view atom();
  bool is_space(char c) const;

  std::string_view text_;
  const char* at_;
  const char* end_;
  std::uint32_t line_ = 1;
  bool json_ = false;         // ':' separates a name from its value
  std::size_t discards_ = 0;  // nesting depth of #_
  std::string error_;
  std::vector<Cell> cells_;
  std::deque<std::string> unescaped_;  // the strings with escapes, reused after clear()
  std::size_t unescaped_count_ = 0;
};

// The value as a whole number, or nothing.
std::optional<std::uint64_t> number_from(const Scalar& scalar);

}  // namespace linearizability
