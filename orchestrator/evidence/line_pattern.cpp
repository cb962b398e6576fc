// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/line_pattern.h"

#include <algorithm>
#include <cctype>

namespace evidence {
namespace {

// Later words are often values, or the text of an error from below.
constexpr unsigned kWordsOfPattern = 12;

bool is_in_word(unsigned char letter) {
  return std::isalnum(letter) != 0;
}

// An id of letters alone is hexadecimal, or has capitals in many places.
bool is_number_or_id(std::string_view word) {
  if (word.find_first_of("0123456789") != word.npos) return true;
  if (word.size() >= 4 && word.find_first_not_of("abcdef") == word.npos) return true;
  const auto capitals = std::ranges::count_if(word, [](char c) { return c >= 'A' && c <= 'Z'; });
  return capitals > 2 && capitals < std::ssize(word) && 3 * capitals > std::ssize(word);
}

}  // namespace

std::string pattern_of_line(std::string_view line) {
  std::string pattern;
  const auto* end = line.begin();
  for (unsigned words = 0; words < kWordsOfPattern;) {
    const auto* begin = std::find_if(end, line.end(), is_in_word);
    if (begin == line.end()) break;
    end = std::find_if_not(begin, line.end(), is_in_word);
    if (is_number_or_id({begin, end})) continue;
    if (words++ > 0) pattern += ' ';
    pattern.append(begin, end);
  }
  return pattern;
}

}  // namespace evidence
