// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/forms.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"
#include "proxy/wire/utf8.h"

namespace linearizability {
namespace {

constexpr std::size_t kMostDepth = 64;
constexpr std::string_view kDigits = "0123456789";

// The characters that end an atom.
constexpr std::array<bool, 256> delimiters() {
  std::array<bool, 256> table{};
  for (const char c :
       {' ', '\t', '\r', '\n', '\f', ',', '"', ';', '(', ')', '[', ']', '{', '}', '\0'})
    table[static_cast<unsigned char>(c)] = true;
  return table;
}
constexpr std::array<bool, 256> kDelimiters = delimiters();

bool is_delimiter(char c) {
  return kDelimiters[static_cast<unsigned char>(c)];
}

// Numbers that mean the same become the same text: 1N, +1 and 1.0 become 1, and 1.50M becomes 1.5.
std::string_view normalize_number(std::string_view atom) {
  const char first = atom.front();
  if ((first < '0' || first > '9') && first != '+' && first != '-') return atom;
  const bool sign = first == '+' || first == '-';
  std::string_view number = atom;
  if (number.ends_with('N') || number.ends_with('M')) number.remove_suffix(1);
  const std::size_t point = number.find('.');
  const std::string_view whole = number.substr(0, point).substr(sign ? 1 : 0);
  if (whole.empty() || whole.find_first_not_of(kDigits) != whole.npos) return atom;
  if (point != number.npos) {
    if (number.find_first_not_of(kDigits, point + 1) != number.npos) return atom;
    number = number.substr(0, number.find_last_not_of('0') + 1);
    if (number.ends_with('.')) number.remove_suffix(1);
  }
  return first == '+' ? number.substr(1) : number;
}

char closing(char open) {
  return open == '(' ? ')' : open == '[' ? ']' : '}';
}

// Decodes the four hexadecimal digits of \uXXXX.
bool code_unit(std::string_view digits, unsigned& code) {
  const auto unit = squall::parse_number<unsigned>(digits.substr(0, 4), squall::kHexadecimal);
  code = unit.value_or(code);
  return digits.size() >= 4 && unit;
}

// In JSON the first field of an object is a string, in EDN it is a keyword.
bool is_json(std::string_view text) {
  const std::size_t brace = text.find_first_not_of(" \t\r\n,[");
  if (brace == text.npos || text[brace] != '{') return false;
  const std::size_t name = text.find_first_not_of(" \t\r\n", brace + 1);
  return name != text.npos && text[name] == '"';
}

}  // namespace

std::optional<std::uint64_t> number_from(const Scalar& scalar) {
  if (scalar.kind != Scalar::Kind::atom) return std::nullopt;
  return squall::parse_number<std::uint64_t>(scalar.text);
}

bool Form::is_list() const {
  return reader_ && reader_->cells_[at_].kind == FormReader::Kind::list;
}

bool Form::is_map() const {
  return reader_ && reader_->cells_[at_].kind == FormReader::Kind::map;
}

Scalar Form::scalar() const {
  if (!reader_ || !is_scalar()) return {};
  const FormReader::Cell& cell = reader_->cells_[at_];
  switch (cell.kind) {
    case FormReader::Kind::nil:
      return {Scalar::Kind::nil, {}};
    case FormReader::Kind::text:
      return {Scalar::Kind::text, cell.text};
    default:
      return {Scalar::Kind::atom, cell.text};
  }
}

Form Form::first() const {
  if (is_scalar() || reader_->cells_[at_].end == at_ + 1) return {};
  return {reader_, at_ + 1, reader_->cells_[at_].end};
}

Form Form::next() const {
  if (!reader_ || reader_->cells_[at_].end >= end_) return {};
  return {reader_, reader_->cells_[at_].end, end_};
}

std::size_t Form::size(std::size_t most) const {
  std::size_t count = 0;
  for (Form item = first(); !item.is_absent() && count < most; item = item.next())
    ++count;
  return count;
}

Form Form::field(std::string_view name) const {
  if (!is_map()) return {};
  for (Form key = first(); !key.is_absent(); key = key.next().next()) {
    std::string_view text = key.scalar().text;
    if (key.scalar().kind == Scalar::Kind::atom && text.starts_with(':')) text.remove_prefix(1);
    if (text == name) return key.next();
  }
  return {};
}

FormReader::FormReader(std::string_view text)
    : text_(text), at_(text.data()), end_(at_ + text.size()), json_(is_json(text)) {}

bool FormReader::fail(std::string error) {
  if (error_.empty()) error_ = std::move(error);
  at_ = end_;
  return false;
}

void FormReader::go_to(const Place& place) {
  at_ = text_.data() + place.offset;
  line_ = place.line;
}

bool FormReader::is_space(char c) const {
  return c == ' ' || c == '\t' || c == '\r' || c == ',' || c == '\f' || (c == ':' && json_);
}

void FormReader::skip_line() {
  at_ = std::find(at_, end_, '\n');
}

bool FormReader::begin_line() {
  if (at_ < end_ && *at_ == '\n') {
    ++at_;
    ++line_;
  }
  return at_ < end_;
}

std::string_view FormReader::rest_of_line() const {
  return {at_, static_cast<std::size_t>(std::find(at_, end_, '\n') - at_)};
}

char FormReader::peek() {
  for (;;) {
    while (at_ < end_ && is_space(*at_))
      ++at_;
    if (at_ == end_) return '\0';
    if (*at_ == '\n') {
      ++line_;
      ++at_;
    } else if (*at_ == ';') {
      skip_line();
    } else if (*at_ == '#' && end_ - at_ > 1 && !is_delimiter(at_[1]) && at_[1] != '#') {
      if (at_[1] == '_') {
        discard();
      } else {
        atom();
      }
    } else if (*at_ == '\0') {
      fail("a zero byte");
    } else {
      return *at_;
    }
  }
}

bool FormReader::more_in_line() {
  while (at_ < end_ && is_space(*at_))
    ++at_;
  return at_ < end_ && *at_ != '\n' && *at_ != ';';
}

// A discarded form may itself begin with #_.
void FormReader::discard() {
  at_ += 2;
  if (++discards_ > kMostDepth) {
    fail("the form is nested too deeply");
  } else if (peek() == ')' || peek() == ']' || peek() == '}') {
    fail("#_ has no form to discard");
  } else {
    skip_form();
  }
  --discards_;
}

bool FormReader::skip_form() {
  const std::size_t cells = cells_.size();
  Form skipped;
  const bool read_whole = read(skipped);
  cells_.resize(cells);
  return read_whole;
}

void FormReader::clear() {
  cells_.clear();
  unescaped_count_ = 0;
}

bool FormReader::read(Form& form) {
  std::array<char, kMostDepth> closes{};
  std::array<std::uint32_t, kMostDepth> open{};
  std::size_t depth = 0;
  const auto first = static_cast<std::uint32_t>(cells_.size());
  do {
    char c = peek();
    if (c == '\0') return fail("the file ends in the middle of an operation");
    const bool set = c == '#' && (end_ - at_ < 2 || at_[1] != '#');  // ##NaN is an atom
    if (set) {
      next();
      if (at_ == end_ || *at_ != '{') return fail("'#' without a tag or a set");
      c = '{';
    }
    if (c == '(' || c == '[' || c == '{') {
      if (depth == kMostDepth) return fail("the form is nested too deeply");
      closes[depth] = closing(c);
      open[depth++] = static_cast<std::uint32_t>(cells_.size());
      cells_.push_back({c == '{' && !set ? Kind::map : Kind::list, 0, {}});
      next();
    } else if (c == ')' || c == ']' || c == '}') {
      if (depth == 0 || closes[depth - 1] != c) return fail(fmt::format("unmatched '{}'", c));
      cells_[open[--depth]].end = static_cast<std::uint32_t>(cells_.size());
      next();
    } else {
      Cell cell;
      if (!scalar(cell)) return false;
      cell.end = static_cast<std::uint32_t>(cells_.size()) + 1;
      cells_.push_back(cell);
    }
  } while (depth > 0);
  form = Form(this, first, static_cast<std::uint32_t>(cells_.size()));
  return true;
}

// At a character that begins neither a collection nor its end.
bool FormReader::scalar(Cell& cell) {
  if (*at_ == '"') {
    cell.kind = Kind::text;
    return string(cell.text);
  }
  cell.text = normalize_number(atom());
  cell.kind = cell.text == "nil" || cell.text == "null" ? Kind::nil : Kind::atom;
  return true;
}

std::string_view FormReader::atom() {
  const char* begin = at_;
  while (at_ < end_ && !is_delimiter(*at_)) {
    at_ += *at_ == '\\' && end_ - at_ > 1 ? 2 : 1;  // \( is a character
  }
  return {begin, static_cast<std::size_t>(at_ - begin)};
}

bool FormReader::string(std::string_view& text) {
  const char* begin = at_ + 1;
  const auto rest = [&](const char* from) { return static_cast<std::size_t>(end_ - from); };
  const auto* quote = static_cast<const char*>(std::memchr(begin, '"', rest(begin)));
  if (!quote) return fail("a string without a closing quote");
  const auto length = [&] { return static_cast<std::size_t>(quote - begin); };
  const auto* escape = static_cast<const char*>(std::memchr(begin, '\\', length()));
  const bool escaped = escape != nullptr;
  while (escape && escape < quote) {
    // An escaped character neither begins an escape nor ends the string.
    const char* next = escape + 2;
    if (escape + 1 == quote) {
      quote = static_cast<const char*>(std::memchr(next, '"', rest(next)));
      if (!quote) return fail("a string without a closing quote");
    }
    escape = static_cast<const char*>(
        std::memchr(next, '\\', static_cast<std::size_t>(std::max(quote, next) - next)));
  }
  text = {begin, length()};
  line_ += static_cast<std::uint32_t>(std::count(begin, quote, '\n'));
  at_ = quote + 1;
  if (!escaped) return true;
  if (unescaped_count_ == unescaped_.size()) unescaped_.emplace_back();
  std::string& plain = unescaped_[unescaped_count_++];
  if (!unescape(text, plain)) return false;
  text = plain;
  return true;
}

bool FormReader::unescape(std::string_view raw, std::string& text) {
  constexpr std::string_view kLetters = "tnrbf\"\\/";
  constexpr std::string_view kMeant = "\t\n\r\b\f\"\\/";
  text.clear();
  for (std::size_t i = 0; i < raw.size(); ++i) {
    if (raw[i] != '\\') {
      text.push_back(raw[i]);
      continue;
    }
    const char letter = raw[++i];  // a string never ends with a backslash
    if (const std::size_t known = kLetters.find(letter); known != kLetters.npos) {
      text.push_back(kMeant[known]);
      continue;
    }
    unsigned code = 0;
    if (letter != 'u' || !code_unit(raw.substr(i + 1), code)) {
      return fail(fmt::format("an invalid escape in a string: \\{}", raw.substr(i, 1)));
    }
    i += 4;
    // UTF-16 writes a character beyond U+FFFF as two surrogates. A lone one is kept as it is.
    unsigned low = 0;
    if (code >> 10 == 0x36 && raw.substr(i + 1).starts_with("\\u") &&
        code_unit(raw.substr(i + 3), low) && low >> 10 == 0x37) {
      code = 0x10000 + ((code & 0x3FF) << 10) + (low & 0x3FF);
      i += 6;
    }
    text += squall::utf8_of(code);
  }
  return true;
}

}  // namespace linearizability
