// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/spelling.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cctype>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace report {
namespace {

using Ends = std::set<std::size_t>;

// Such as "%2D" or "&#45;". Each level of quoting may have doubled a backslash before it.
struct NumericEscape {
  std::string_view start;
  std::size_t digits;  // 0: up to a semicolon
  int base;
};
constexpr std::array<NumericEscape, 6> kNumericEscapes{{{"\\", 3, 8},
                                                        {"%", 2, squall::kHexadecimal},
                                                        {"\\x", 2, squall::kHexadecimal},
                                                        {"\\u", 4, squall::kHexadecimal},
                                                        {"&#x", 0, squall::kHexadecimal},
                                                        {"&#", 0, 10}}};

constexpr std::array<std::pair<char, std::string_view>, 13> kNamedEscapes{{{' ', "+"},
                                                                           {'&', "&amp;"},
                                                                           {'<', "&lt;"},
                                                                           {'>', "&gt;"},
                                                                           {'"', "&quot;"},
                                                                           {'\'', "&apos;"},
                                                                           {'\'', "''"},
                                                                           {'\'', R"('\'')"},
                                                                           {'\'', R"('\\'')"},
                                                                           {'\'', R"('"'"')"},
                                                                           {'\n', "\\n"},
                                                                           {'\r', "\\r"},
                                                                           {'\t', "\\t"}}};

// Adds the end of each way in which the text spells the sign at `at`. They may be several: "%25" is
// an escaped percent sign, or a plain one before two digits.
void add_ends_of_sign(char sign, std::string_view text, std::size_t at, Ends& ends) {
  constexpr std::size_t kMostBackslashes = 7;  // three levels of quoting
  constexpr std::size_t kMostDigits = 4;
  for (const std::size_t last = at + kMostBackslashes; at < text.size() && at <= last; ++at) {
    const std::string_view rest = text.substr(at);
    if (rest.front() == sign) ends.insert(at + 1);
    for (const auto& [plain, escape] : kNamedEscapes)
      if (plain == sign && rest.starts_with(escape)) ends.insert(at + escape.size());
    for (const auto& [start, digits, base] : kNumericEscapes) {
      if (!rest.starts_with(start)) continue;
      std::string_view code = rest.substr(start.size(), digits > 0 ? digits : kMostDigits);
      if (digits == 0) code = code.substr(0, code.find(';'));
      const std::size_t end = at + start.size() + code.size() + (digits == 0 ? 1 : 0);
      if (squall::parse_number<unsigned>(code, base) == static_cast<unsigned char>(sign))
        ends.insert(std::min(end, text.size()));
    }
    if (rest.front() != '\\') return;
  }
}

// The character beyond ASCII with which the text begins, as the escapes of common languages write
// it: \u20ac, the pair \ud83d\ude00, \U0001f600, \xe4, \u{20ac}, &#8364; or &#x20ac;.
struct Escaped {
  std::size_t size = 0;  // of its UTF-8; 0 if the text begins with no such character
  std::vector<std::string> spellings{};
};

Escaped escapes_of_first(std::string_view text) {
  const auto size = static_cast<std::size_t>(std::countl_one(static_cast<unsigned char>(text[0])));
  if (size < 2 || size > std::min(text.size(), sizeof(char32_t))) return {};
  unsigned code = static_cast<unsigned char>(text[0]) & (0x7fU >> size);
  for (const char next : text.substr(1, size - 1))
    code = code << 6U | (static_cast<unsigned char>(next) & 0x3fU);
  constexpr unsigned kFirstOfPairs = 0x10000;
  const unsigned rest = code - kFirstOfPairs;
  const unsigned high = 0xd800 + (rest >> 10U);
  const unsigned low = 0xdc00 + (rest & 0x3ffU);
  return {
      size,
      {code < kFirstOfPairs ? fmt::format("u{:04x}", code) : fmt::format("u{:x}u{:x}", high, low),
       fmt::format("u{:08x}", code), fmt::format("x{:x}", code), fmt::format("u{{{:x}}}", code),
       fmt::format("&#{};", code), fmt::format("&#x{:x};", code)}};
}

// Digits may be in either case, and any number of backslashes may precede a `u` or an `x`.
void add_end_of_escape(std::string_view escape, std::string_view text, std::size_t at, Ends& ends) {
  if (!text.substr(at).starts_with('\\') && !text.substr(at).starts_with('&')) return;
  for (const char wanted : escape) {
    at = text.find_first_not_of('\\', at);
    if (at == text.npos || std::tolower(static_cast<unsigned char>(text[at])) != wanted) return;
    ++at;
  }
  ends.insert(at);
}

void add_ends_of_byte(char wanted, std::string_view text, std::size_t at, Ends& ends) {
  constexpr std::size_t kLongestGap = 64;
  if (wanted == kGap) {
    const std::string_view rest = text.substr(at, kLongestGap);
    for (std::size_t size = std::min(rest.find_first_of(" \n"), rest.size()); size > 0; --size)
      ends.insert(at + size);
  } else if (!is_letter_or_digit(wanted)) {
    add_ends_of_sign(wanted, text, at, ends);
  } else if (text.substr(at).starts_with(wanted)) {
    ends.insert(at + 1);
  }
}

// For the byte of the secret after those found. A line may be wrapped anywhere, and spaces may be
// merged.
void add_ends_in_lines(std::string_view secret, std::size_t found, std::string_view text,
                       std::size_t at, Ends& ends) {
  const char wanted = secret[found];
  add_ends_of_byte(wanted, text, at, ends);
  if (found > 0 && wanted == ' ' && secret[found - 1] == ' ') ends.insert(at);
  if (found == 0 || !text.substr(at).starts_with('\n')) return;
  const std::size_t indented = std::min(text.find_first_not_of(' ', at + 1), text.size());
  add_ends_of_byte(wanted, text, indented, ends);
  if (wanted == ' ') ends.insert(indented);
}

}  // namespace

bool is_letter_or_digit(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0;
}

Spelling spelling_of(std::string_view secret, std::string_view text) {
  // Nearly all texts differ at once, and letters have only one spelling.
  std::size_t found = 0;
  for (; found < secret.size() && is_letter_or_digit(secret[found]); ++found) {
    if (found < text.size() && text[found] == secret[found]) continue;
    if (found == 0 || found == text.size() || text[found] != '\n') return {found, found};
    break;
  }
  // Where the text may be after so many bytes of the secret.
  std::map<std::size_t, Ends> reached{{found, {found}}};
  Spelling longest;
  while (!reached.empty()) {
    const auto state = reached.extract(reached.begin());
    if (state.mapped().empty()) continue;
    longest = {state.key(), *state.mapped().rbegin()};
    if (longest.found == secret.size()) break;
    const Escaped character = escapes_of_first(secret.substr(longest.found));
    for (const std::size_t at : state.mapped()) {
      add_ends_in_lines(secret, longest.found, text, at, reached[longest.found + 1]);
      for (const std::string& escape : character.spellings)
        add_end_of_escape(escape, text, at, reached[longest.found + character.size]);
    }
  }
  return longest;
}

}  // namespace report
