// SPDX-License-Identifier: Apache-2.0
#include "node/client/scripts.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace node::client {
namespace {

constexpr std::string_view kEscape = "_x";

bool is_harmless(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' || c == '.';
}

// "--value=" or "value="
bool is_name_of_option(std::string_view text) {
  return text.size() > 1 && text.ends_with('=') &&
         std::ranges::all_of(text.substr(0, text.size() - 1), is_harmless);
}

// ${key} is a script's own variable.
bool is_own_variable(std::string_view before) {
  return before.ends_with('$');
}

}  // namespace

bool embeds(std::string_view word, std::string_view name) {
  const std::string placeholder = fmt::format("{{{}}}", name);
  for (std::size_t at = 0; (at = word.find(placeholder, at)) != word.npos; ++at) {
    const std::string_view before = word.substr(0, at);
    const bool ends_word = at + placeholder.size() == word.size();
    const bool takes_free_text = ends_word && (before.empty() || is_name_of_option(before));
    if (!takes_free_text && !is_own_variable(before)) return true;
  }
  return false;
}

std::string harmless_form(std::string_view text) {
  std::string form;
  for (; !text.empty(); text.remove_prefix(1)) {
    if (is_harmless(text.front()) && !text.starts_with(kEscape)) {
      form += text.front();
    } else {
      form += fmt::format("{}{:02x}", kEscape, static_cast<unsigned char>(text.front()));
    }
  }
  return form;
}

std::string from_harmless_form(std::string_view text) {
  constexpr std::size_t kDigits = 2;
  std::string plain;
  for (std::string_view rest = text; !rest.empty();) {
    const bool may_escape = rest.starts_with(kEscape) && rest.size() >= kEscape.size() + kDigits;
    const auto byte = may_escape ? squall::parse_number<unsigned char>(
                                       rest.substr(kEscape.size(), kDigits), squall::kHexadecimal)
                                 : std::nullopt;
    plain += byte ? static_cast<char>(*byte) : rest.front();
    rest.remove_prefix(byte ? kEscape.size() + kDigits : 1);
  }
  return plain;
}

std::string filled_word(std::string_view word, const Values& values) {
  return substitute(word, values, [](std::string_view before, const auto& named) {
    return is_own_variable(before) ? '{' + named.first + '}' : named.second.shown();
  });
}

}  // namespace node::client
