// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/spelling.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <utility>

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
constexpr std::array<NumericEscape, 5> kNumericEscapes{{{"%", 2, squall::kHexadecimal},
                                                        {"\\x", 2, squall::kHexadecimal},
                                                        {"\\u", 4, squall::kHexadecimal},
                                                        {"&#x", 0, squall::kHexadecimal},
                                                        {"&#", 0, 10}}};

constexpr std::array<std::pair<char, std::string_view>, 12> kNamedEscapes{{{'&', "&amp;"},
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
  Ends ends{found};
  for (; found < secret.size(); ++found) {
    const char wanted = secret[found];
    Ends next;
    for (const std::size_t at : ends) {
      add_ends_of_byte(wanted, text, at, next);
      // A line may be wrapped anywhere, and spaces may be merged.
      if (found > 0 && wanted == ' ' && secret[found - 1] == ' ') next.insert(at);
      if (found == 0 || !text.substr(at).starts_with('\n')) continue;
      const std::size_t indented = std::min(text.find_first_not_of(' ', at + 1), text.size());
      add_ends_of_byte(wanted, text, indented, next);
      if (wanted == ' ') next.insert(indented);
    }
    if (next.empty()) break;
    ends = std::move(next);
  }
  return {found, *ends.rbegin()};
}

}  // namespace report
