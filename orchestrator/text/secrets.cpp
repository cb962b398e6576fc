// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/secrets.h"

#include <algorithm>
#include <array>
#include <bitset>
#include <cctype>
#include <climits>
#include <tuple>
#include <vector>

#include "proxy/wire/strings.h"

namespace report {
namespace {

constexpr std::size_t kShortestOpaque = 8;  // a shorter value is a setting, unless its name objects
constexpr std::size_t kLongestSetting = 32;  // as in BUG=longer_log_wins
constexpr std::size_t kShortestUnique = 6;   // a shorter credential also occurs by chance
constexpr std::size_t kShortestUniqueNumber = 12;
constexpr std::size_t kTellingPrefix = 12;  // of a secret, in a line that was cut
constexpr std::size_t kShortestCut = 4;     // the same, where the cut is marked
constexpr std::string_view kAfterName = "=: \"'\\";

bool is_letter_or_digit(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0;
}

bool has_only(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == text.npos;
}

std::string in_capitals(std::string_view text) {
  std::string capitals(text);
  for (char& c : capitals)
    c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return capitals;
}

bool names_credential(std::string_view name) {
  constexpr std::array kParts{"PASSW",      "PASSPHRASE", "SECRET",   "TOKEN",
                              "CREDENTIAL", "COOKIE",     "AUTHORIZ", "LICENSE"};
  constexpr std::array kEndings{"KEY", "PASS", "PW", "_PWD", "PIN", "AUTH", "SALT"};
  const std::string capitals = in_capitals(name);
  return std::ranges::any_of(kParts, [&](const char* one) { return capitals.contains(one); }) ||
         std::ranges::any_of(kEndings, [&](const char* one) { return capitals.ends_with(one); });
}

bool is_switch(std::string_view value) {
  constexpr std::array<std::string_view, 10> kWords{"",   "0",   "1",    "ON",    "OFF",
                                                    "NO", "YES", "TRUE", "FALSE", "NONE"};
  return std::ranges::contains(kWords, in_capitals(value));
}

// Base64 may begin with a slash too, but rarely has a second one so soon.
bool is_path(std::string_view value) {
  constexpr std::size_t kLongestTopFolder = 12;
  return value.starts_with('/') && value.find('/', 1) <= kLongestTopFolder &&
         value.find_first_of("+=@?") == value.npos;
}

bool is_setting(std::string_view value) {
  const bool is_number = has_only(value, "0123456789.-") && value.size() < kShortestUniqueNumber;
  const bool is_words =
      value.size() <= kLongestSetting && has_only(value, "abcdefghijklmnopqrstuvwxyz_,");
  return value.size() < kShortestOpaque || is_number || is_words || is_path(value);
}

// As in RUST_LOG=info,raft::log=debug or GODEBUG=gctrace=1. A single colon may precede a password.
bool is_list_of_settings(std::string_view value) {
  const std::string list = squall::replaced(std::string(value), "::", ",");
  return list.find_first_of(":@") == list.npos &&
         std::ranges::all_of(squall::split_at_any(list, ",;="), is_setting);
}

// As with etcdctl and curl.
bool takes_user_and_password(std::string_view flag) {
  return flag == "-u" || (flag.starts_with("--") && flag.ends_with("-user")) ||
         flag.ends_with("_USER");
}

// "a{name}b" has the parts "a" and "b". What follows a folder of the node is a path.
std::vector<std::string_view> parts_between_placeholders(std::string_view value) {
  for (const char* folder : {"{state}", "{config}", "{here}", "{shared}"}) {
    if (value.starts_with(folder)) return {};
  }
  std::vector<std::string_view> parts;
  for (std::size_t open = 0; (open = value.find('{', open)) != value.npos;) {
    const std::size_t end = value.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", ++open);
    if (end == open || end == value.npos || (value[end] != '}' && value[end] != ':')) continue;
    parts.push_back(value.substr(0, open - 1));
    value.remove_prefix(end + 1);
    open = 0;
  }
  parts.push_back(value);
  return parts;
}

// The bytes with which `text` begins to spell the sign, in any of the escapes of squall's outputs.
std::size_t length_of_sign(std::string_view text, char sign) {
  constexpr std::size_t kLongestEntity = 7;
  constexpr std::string_view kCodePoint = "\\u0000";
  constexpr std::string_view kPercent = "%00";
  for (const std::string_view quote : {R"('\'')", R"('\\'')", "''"}) {
    if (sign == '\'' && text.starts_with(quote)) return quote.size();
  }
  const std::size_t entity_end = text.substr(0, kLongestEntity).find(';');
  const bool has_entity = std::string_view("&<>\"'").contains(sign) || text.starts_with("&#");
  if (has_entity && text.starts_with('&') && entity_end != text.npos) return entity_end + 1;
  if (text.starts_with("\\u00")) return std::min(text.size(), kCodePoint.size());
  const std::size_t slashes = std::min(text.find_first_not_of('\\'), text.size());
  if (sign == '\\') return slashes;
  const char plain = sign == '\n' && slashes > 0 ? 'n' : sign;
  if (slashes < text.size() && text[slashes] == plain) return slashes + 1;
  return text.starts_with('%') ? std::min(text.size(), kPercent.size()) : 0;
}

// The bytes of `text` that spell the secret or a telling prefix of it; otherwise 0.
std::size_t length_of_spelling(std::string_view text, std::string_view secret) {
  std::size_t end = 0;
  std::size_t found = 0;
  for (; found < secret.size(); ++found) {
    const char wanted = secret[found];
    std::size_t at = end;
    const bool is_wrapped = found > 0 && wanted != '\n' && text.substr(at).starts_with('\n');
    if (is_wrapped) at = std::min(text.find_first_not_of(' ', at + 1), text.size());
    const std::size_t length = is_letter_or_digit(wanted)
                                   ? static_cast<std::size_t>(text.substr(at).starts_with(wanted))
                                   : length_of_sign(text.substr(at), wanted);
    if (length == 0 && !(is_wrapped && wanted == ' ')) break;
    end = at + length;
  }
  const bool is_cut = found >= kShortestCut && text.substr(end).starts_with("...");
  return found == secret.size() || found >= kTellingPrefix || is_cut ? end : 0;
}

bool follows_name(std::string_view before, std::string_view name) {
  const std::size_t end = before.find_last_not_of(kAfterName) + 1;
  return end < before.size() && before.substr(0, end).ends_with(name);
}

}  // namespace

bool Secrets::Secret::operator<(const Secret& other) const {
  return std::forward_as_tuple(other.value.size(), value, after) <
         std::forward_as_tuple(value.size(), other.value, other.after);
}

void Secrets::add_credential(std::string_view name, std::string_view value) {
  if (is_switch(value) || is_path(value)) return;
  const bool is_number = has_only(value, "0123456789.-");
  const bool is_unique =
      value.size() >= (is_number ? kShortestUniqueNumber : kShortestUnique) && value != "squall";
  // Markdown escapes the signs in a name, so only its last word is looked for.
  const std::string_view last_word = name.substr(name.find_last_of("_-.") + 1);
  secrets_.insert({std::string(value), std::string(is_unique ? "" : last_word)});
}

void Secrets::add_variable(std::string_view name, std::string_view value) {
  for (const std::string_view part : parts_between_placeholders(value)) {
    if (names_credential(name)) {
      add_credential(name, part);
      add_credential(name, part.substr(part.rfind(' ') + 1));  // without "Bearer"
    } else if (is_setting(part) || is_list_of_settings(part)) {
      continue;
    } else {
      secrets_.insert({std::string(part), ""});
    }
    // A server may print only the password of a URL, or one of several options.
    for (const std::string_view piece : squall::split_at_any(part, " \n:@=;,&?\"'")) {
      if (!is_setting(piece) && !piece.starts_with("//")) secrets_.insert({std::string(piece), ""});
    }
  }
  add_credentials_in(value);
  add_login(name, value);
}

void Secrets::add_login(std::string_view flag, std::string_view value) {
  const std::size_t colon = value.find(':');
  if (!takes_user_and_password(flag) || colon == value.npos) return;
  value = value.substr(0, value.find_last_not_of(";&|)") + 1);  // the shell's
  const std::string_view password = value.substr(colon + 1);
  const bool is_group_id = has_only(value, "0123456789:");  // as with docker
  if (!is_group_id && password.find_first_of("{$") == password.npos)
    add_credential(value.substr(0, colon), password);
}

void Secrets::add_credentials_in(std::string_view text) {
  // scheme://user:password@host
  for (std::size_t at = 0; (at = text.find("://", at)) != text.npos;) {
    const std::string_view rest = text.substr(at += 3);
    const std::string_view authority = rest.substr(0, rest.find_first_of("/ \n"));
    const std::size_t colon = authority.find(':');
    const std::size_t end = authority.rfind('@');
    if (end == authority.npos || colon > end) continue;
    const std::string_view password = authority.substr(colon + 1, end - colon - 1);
    if (password.find_first_of("{$") == password.npos)
      add_credential(authority.substr(0, colon), password);
  }
  for (const std::string_view line : squall::split_at_any(text, "\n")) {
    const std::vector<std::string_view> arguments = squall::split_at_any(line, " \t\"'");
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      const std::size_t sign = arguments[i].find('=');
      if (sign != line.npos) add_login(arguments[i].substr(0, sign), arguments[i].substr(sign + 1));
      if (i > 0) add_login(arguments[i - 1], arguments[i]);
    }
    const std::vector<std::string_view> words = squall::split_at_any(line, " \t=:\"'&?;,");
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
      const std::string_view name = words[i];
      const std::string_view between(name.end(), words[i + 1].begin());
      // In prose, and in a request such as "GET key 1", a space assigns nothing.
      const bool assigns = between.find_first_of("=:") != between.npos || name.starts_with("--") ||
                           words.size() == 2;
      if (!assigns || !names_credential(name)) continue;
      const bool has_scheme = words[i + 1] == "Bearer" || words[i + 1] == "Basic";
      const std::string_view value = words[std::min(i + (has_scheme ? 2 : 1), words.size() - 1)];
      if (value.find_first_of("{$") == value.npos && !value.starts_with("--"))
        add_credential(name, value);
    }
  }
}

Secrets Secrets::with_spelling(std::string (*respell)(std::string_view)) const {
  Secrets more = *this;
  for (const Secret& secret : secrets_) {
    if (std::string value = respell(secret.value); value.size() >= kShortestUnique)
      more.secrets_.insert({std::move(value), secret.after});
  }
  return more;
}

std::size_t Secrets::length_of_secret_at(std::string_view text, std::size_t at) const {
  for (const auto& [value, after] : secrets_) {
    const std::size_t length = length_of_spelling(text.substr(at), value);
    if (length == 0) continue;
    const std::string_view rest = text.substr(at + length);
    const bool ends_word = rest.empty() || !is_letter_or_digit(rest.front());
    if (!after.empty() && !(ends_word && follows_name(text.substr(0, at), after))) continue;
    // A password such as "leader" must not rename a field of JSON.
    const bool is_in_field_name = is_setting(value) && rest.starts_with("\":");
    if (!is_in_field_name) return length;
  }
  return 0;
}

std::string Secrets::masked(std::string_view text) const {
  if (empty()) return std::string(text);
  std::bitset<UCHAR_MAX + 1> may_begin;
  for (const Secret& secret : secrets_) {
    may_begin.set(static_cast<unsigned char>(secret.value.front()));
    if (!is_letter_or_digit(secret.value.front())) may_begin.set('\\').set('&').set('%');
  }
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length =
        may_begin[static_cast<unsigned char>(text[at])] ? length_of_secret_at(text, at) : 0;
    result += length > 0 ? kMask : text.substr(at, 1);
    at += std::max<std::size_t>(length, 1);
  }
  return result;
}

}  // namespace report
