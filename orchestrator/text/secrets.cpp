// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/secrets.h"

#include <algorithm>
#include <bitset>
#include <climits>

#include "orchestrator/text/spelling.h"

namespace report {
namespace {

constexpr std::size_t kShortestUnique = 6;  // a shorter word or number also occurs by chance
constexpr std::size_t kShortestMixed = 4;   // the same, for letters mixed with digits or signs
constexpr std::size_t kTellingPrefix = 12;  // of any secret, in a line that was cut
constexpr std::size_t kShortestCut = 4;     // the same, where the cut is marked
constexpr std::string_view kCutMark = "..";
constexpr std::string_view kAfterName = "=: \"'\\";

bool is_number(std::string_view text) {
  return text.find_first_not_of("0123456789.-") == text.npos;
}

// A word is spelled "word", "Word" or "WORD".
bool is_word_or_number(std::string_view text) {
  const auto is_small = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  return is_number(text) || std::ranges::all_of(text, is_capital) ||
         std::ranges::all_of(text.substr(is_capital(text.front()) ? 1 : 0), is_small);
}

bool is_unique(std::string_view value) {
  return value != "squall" &&
         value.size() >= (is_word_or_number(value) ? kShortestUnique : kShortestMixed);
}

bool follows_name(std::string_view before, std::string_view name) {
  const std::size_t end = before.find_last_not_of(kAfterName) + 1;
  return end < before.size() && before.substr(0, end).ends_with(name);
}

// "Hunter2-{name}9Zp" becomes "Hunter2-", a gap and "9Zp". A gap at either end is left out.
std::string with_gaps(std::string_view value) {
  std::string pattern;
  while (!value.empty()) {
    const std::size_t end = value.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", 1);
    const bool is_placeholder = value.front() == '{' && end > 1 && end != value.npos &&
                                (value[end] == '}' || value[end] == ':');
    if (!is_placeholder || !pattern.empty()) pattern += is_placeholder ? kGap : value.front();
    value.remove_prefix(is_placeholder ? end + 1 : 1);
  }
  return pattern.erase(pattern.find_last_not_of(kGap) + 1);
}

// Whether the bytes of the text from `at` on are a part of the longer name that stands there.
bool is_within(std::string_view name, std::string_view text, std::size_t at, std::size_t length) {
  if (name.size() <= length) return false;
  const std::size_t first = at + length - std::min(at + length, name.size());
  return text.substr(first, at - first + name.size()).contains(name);
}

// The bytes with which the text spells the end of the secret, after a cut has taken its start.
std::size_t length_of_end(std::string_view secret, std::string_view text) {
  for (; secret.size() >= kShortestCut; secret.remove_prefix(1)) {
    if (secret.front() == kGap) continue;
    if (const Spelling spelling = spelling_of(secret, text); spelling.found == secret.size())
      return spelling.length;
  }
  return 0;
}

}  // namespace

// `name` is empty unless it says that the value is a credential.
void Secrets::insert(std::string_view value, std::string_view name) {
  value = value.substr(0, value.find_last_not_of(" \t\r\n") + 1);
  value.remove_prefix(std::min(value.find_first_not_of(" \t\r\n"), value.size()));
  const std::string pattern = with_gaps(value);
  if (pattern.empty()) return;
  // Braces may be a placeholder, or a part of the password.
  for (const std::string_view reading : {std::string_view(pattern), value}) {
    std::string certain(reading);
    std::erase(certain, kGap);
    // "squall-{name}" must not hide every word that begins alike.
    while (reading != value && !certain.empty() && !is_letter_or_digit(certain.back()))
      certain.pop_back();
    if (is_unique(certain)) {
      secrets_.insert({std::string(reading), "", !name.empty()});
    } else if (!name.empty()) {
      const std::string_view last_word = name.substr(name.find_last_of("_-.") + 1);
      secrets_.insert({std::string(reading), std::string(last_word.empty() ? name : last_word)});
    }
  }
}

void Secrets::keep_whole(std::string name) {
  names_.insert(std::move(name));
}

void Secrets::add(const Secrets& more) {
  secrets_.insert_range(more.secrets_);
  names_.insert_range(more.names_);
}

Secrets Secrets::with_spelling(std::string (*respell)(std::string_view)) const {
  Secrets more = *this;
  for (Secret secret : secrets_) {
    secret.value = respell(secret.value);
    if (is_unique(secret.value) && secret.value.front() != kGap) more.secrets_.insert(secret);
  }
  return more;
}

// The bytes from `at` on that give the secret away; otherwise 0.
std::size_t Secrets::length_at(const Secret& secret, std::string_view text, std::size_t at) {
  const std::string_view value = secret.value;
  const std::string_view before = text.substr(0, at);
  const auto [found, length] = spelling_of(value, text.substr(at));
  const std::string_view rest = text.substr(at + length);
  const bool is_whole = found == value.size();
  const bool ends_word = rest.empty() || !is_letter_or_digit(rest.front());
  if (!secret.after.empty())
    return is_whole && ends_word && follows_name(before, secret.after) ? length : 0;
  if (is_number(value)) {
    const bool begins_word = before.empty() || !is_letter_or_digit(before.back());
    if (!begins_word || !ends_word) return 0;
  }
  const bool is_cut = found >= kShortestCut && rest.starts_with(kCutMark);
  const bool is_start_of_credential = secret.is_credential && found >= kShortestUnique &&
                                      ends_word && !is_word_or_number(value.substr(0, found));
  if (is_whole || is_cut || is_start_of_credential || found >= kTellingPrefix) return length;
  return before.ends_with(kCutMark) ? length_of_end(value, text.substr(at)) : 0;
}

std::string Secrets::masked(std::string_view text) const {
  if (empty()) return std::string(text);
  std::bitset<UCHAR_MAX + 1> may_begin;
  for (const Secret& secret : secrets_) {
    may_begin.set(static_cast<unsigned char>(secret.value.front()));
    if (!is_letter_or_digit(secret.value.front())) may_begin.set('\\').set('&').set('%');
  }
  std::string result;
  std::size_t masked_until = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_masked = at < masked_until;
    std::size_t secret_length = 0;
    if (may_begin[static_cast<unsigned char>(text[at])] || text.substr(0, at).ends_with(kCutMark)) {
      for (const Secret& secret : secrets_)
        secret_length = std::max(secret_length, length_at(secret, text, at));
    }
    const auto has_it = [&](const auto& name) { return is_within(name, text, at, secret_length); };
    if (secret_length > 0 && std::ranges::any_of(names_, has_it)) secret_length = 0;
    // Secrets may overlap, and then share one mask.
    if (!is_masked) result += secret_length > 0 ? kMask : text.substr(at, 1);
    masked_until = std::max(masked_until, at + secret_length);
  }
  return result;
}

}  // namespace report
