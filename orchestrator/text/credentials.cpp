// SPDX-License-Identifier: Apache-2.0
// The part of Secrets that finds them: in variables, commands, scripts and configuration files.
// Where a text has several readings, such as `token=a&b` in a URL or in a file, each one is added.
#include <algorithm>
#include <array>
#include <ranges>
#include <string>
#include <vector>

#include "orchestrator/text/nested_values.h"
#include "orchestrator/text/secrets.h"
#include "orchestrator/text/spelling.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"

namespace report {
namespace {

constexpr std::size_t kShortestOpaque = 8;  // a shorter value is a setting, unless its name objects
constexpr std::size_t kLongestSetting = 32;  // as in BUG=longer_log_wins
constexpr std::size_t kLongestNumericSetting = 11;
constexpr std::string_view kLowerCase = "abcdefghijklmnopqrstuvwxyz";
constexpr std::string_view kBlanks = " \t\r";

bool has_only(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == text.npos;
}

bool is_of_name(char c) {
  return is_letter_or_digit(c) || c == '_' || c == '-' || c == '.';
}

// The name with which the text ends.
std::string_view name_before(std::string_view text) {
  const auto other = std::ranges::find_if_not(text.rbegin(), text.rend(), is_of_name);
  return {other.base(), text.end()};
}

bool names_credential(std::string_view name) {
  constexpr std::array kParts{"passw",  "passphrase", "secret",  "token",      "credential",
                              "cookie", "authoriz",   "license", "identified", "_keys"};
  constexpr std::array kEndings{"key", "pass", "pw", "_pwd", "-pwd", "pin", "auth", "salt"};
  const std::string lower = squall::lower_case(name);
  return std::ranges::any_of(kParts, [&](const char* one) { return lower.contains(one); }) ||
         std::ranges::any_of(kEndings, [&](const char* one) { return lower.ends_with(one); });
}

// As with etcdctl and curl.
bool takes_user_and_password(std::string_view flag) {
  return flag == "-u" || (flag.starts_with("--") && flag.ends_with("-user")) ||
         flag.ends_with("_USER");
}

bool is_switch(std::string_view value) {
  constexpr std::array<std::string_view, 10> kWords{"",   "0",   "1",    "on",    "off",
                                                    "no", "yes", "true", "false", "none"};
  return std::ranges::contains(kWords, squall::lower_case(value));
}

// A password or base64 may begin with a slash too, but not with a folder in lower case.
bool is_path(std::string_view value) {
  for (const char* folder : {"{state}", "{config}", "{here}", "{shared}"})
    if (value.starts_with(folder)) return true;
  const std::size_t second = value.find('/', 1);
  return value.starts_with('/') && second != value.npos && second > 1 &&
         has_only(value.substr(1, second - 1), kLowerCase) &&
         value.find_first_of("+=@?$%&!#*") == value.npos;
}

bool is_setting(std::string_view value) {
  const bool is_number = has_only(value, "0123456789.-") && value.size() <= kLongestNumericSetting;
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

// As in http://{address}:2379, whose parts are too short to be secrets.
bool has_only_settings(std::string_view value) {
  if (is_path(value) || is_setting(value) || is_list_of_settings(value)) return true;
  const auto is_plain = [](std::string_view part) {
    return is_setting(part) || is_list_of_settings(part);
  };
  return value.contains('{') && value.contains('}') &&
         std::ranges::all_of(squall::split_at_any(value, "{}"), is_plain);
}

bool is_flag(std::string_view word) {
  const std::string_view name = word.substr(0, word.find('='));
  return name.starts_with('-') && std::ranges::all_of(name, is_of_name);
}

// Whether the word after a flag is the next flag, and not a value that begins with a dash.
bool is_next_flag(std::string_view word) {
  return is_flag(word) && has_only(word.substr(0, word.find('=')), "abcdefghijklmnopqrstuvwxyz_-.");
}

// Whether a shell replaces the word of this script: $TOKEN, ${token} or $(cat file).
bool is_reference(std::string_view word, std::string_view script) {
  if (script.empty() || !word.starts_with('$') || script.contains('\'' + std::string(word)))
    return false;
  return word.starts_with("$(") || (word.starts_with("${") && word.ends_with('}')) ||
         has_only(word.substr(1), "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
}

std::vector<std::string> shell_words(std::string_view line) {
  std::vector<std::string> words(1);
  while (!line.empty()) {
    if (line.front() == '"' || line.front() == '\'') {
      words.back() += take_quoted(line);
      continue;
    }
    const bool is_escaped = line.front() == '\\' && line.size() > 1;
    if (is_escaped) line.remove_prefix(1);
    if (is_escaped || !std::string_view(" \t\r;&|").contains(line.front())) {
      words.back() += line.front();
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
    line.remove_prefix(1);
  }
  return words;
}

// The words of a line that no shell reads. Those with quotes are left empty.
std::vector<std::string> plain_words(std::string_view line) {
  std::vector<std::string> words;
  for (const std::string_view word : squall::split_at_any(line, kBlanks))
    words.emplace_back(word.find_first_of("\"'") == word.npos ? trimmed(word, ";&|") : "");
  return words;
}

// The user and the password of each scheme://user:password@host in the word. People leave signs in
// such a password unescaped, so it ends at the last @.
std::vector<std::pair<std::string_view, std::string_view>> logins_in_urls(std::string_view word) {
  std::vector<std::pair<std::string_view, std::string_view>> logins;
  for (std::size_t at = 0; (at = word.find("://", at)) != word.npos;) {
    std::string_view url = word.substr(at += 3);
    if (const std::size_t next = url.find("://");
        url.substr(0, next).contains('@') || url.substr(0, next).contains(','))
      url = url.substr(0, next);
    const std::size_t colon = url.find(':');
    const std::size_t end = url.rfind('@');
    if (end != url.npos && colon < end && !url.substr(0, colon).contains('/'))
      logins.emplace_back(url.substr(0, colon), url.substr(colon + 1, end - colon - 1));
  }
  return logins;
}

// As in "x&user=me", where the value ends at the sign. In "x&y", the sign is a part of the value.
bool has_second_field(std::string_view rest) {
  const std::size_t sign = rest.find('=');
  const std::string_view name = name_before(rest.substr(0, sign));
  return sign != rest.npos && name.size() > 2 && name.size() < sign &&
         has_only(name, "abcdefghijklmnopqrstuvwxyz_") &&
         std::string_view("&;,").contains(rest[sign - name.size() - 1]);
}

std::string percent_decoded(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const auto byte = text.front() == '%' && text.size() > 2
                          ? squall::parse_number<unsigned>(text.substr(1, 2), squall::kHexadecimal)
                          : std::nullopt;
    const bool is_escape = byte.value_or(0) != 0;
    plain += is_escape ? static_cast<char>(*byte) : text.front();
    text.remove_prefix(is_escape ? 3 : 1);
  }
  return plain;
}

}  // namespace

bool is_script(const std::vector<std::string>& words, std::size_t place) {
  const bool follows_shell = place > 1 && words[place - 2].ends_with("sh") &&
                             words[place - 1].starts_with('-') && words[place - 1].ends_with('c');
  return follows_shell || words[place].contains('\n');
}

void Secrets::add_credential(std::string_view name, std::string_view value) {
  for (const std::string_view scheme : {"Bearer ", "Basic ", "Token "})
    if (value.starts_with(scheme)) value.remove_prefix(scheme.size());
  const bool is_of_workload = value.contains("{key}") || value.contains("{value}");
  if (!is_switch(value) && !is_path(value) && !is_of_workload)
    insert(value, name.empty() ? ":" : name);
}

void Secrets::add_option(std::string_view name, std::string_view value) {
  if (names_credential(name)) add_credential(name, value);
  const std::size_t colon = value.find(':');
  const bool is_group_id = has_only(value, "0123456789:");  // as with docker
  if (takes_user_and_password(name) && colon != value.npos && !is_group_id)
    add_credential(value.substr(0, colon), value.substr(colon + 1));
}

void Secrets::add_variable(std::string_view name, std::string_view value) {
  add_option(name, value);
  add_credentials_in_word(value);
  if (is_path(value)) return;
  if (!names_credential(name) && !has_only_settings(value)) insert(value, "");
  // A server may print only one of several options.
  for (const std::string_view piece : squall::split_at_any(value, " \n:@=;,&?\"'{}"))
    if (!is_setting(piece) && !piece.starts_with("//")) insert(piece, "");
}

void Secrets::add_command(const std::vector<std::string>& words) {
  add_words(words, "");
}

// `script` is the line of which they are the words, if a shell may expand them.
void Secrets::add_words(const std::vector<std::string>& words, std::string_view script) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i];
    if (is_script(words, i)) {
      add_credentials_in(word);
      continue;
    }
    const bool follows_flag = i > 0 && is_flag(words[i - 1]) && !words[i - 1].contains('=');
    if (follows_flag && !is_next_flag(word) && !is_reference(word, script))
      add_option(words[i - 1], word);
    const std::string_view name = word.substr(0, word.find('='));
    const std::string_view value = word.substr(std::min(name.size() + 1, word.size()));
    if (std::ranges::all_of(name, is_of_name)) {
      if (is_reference(value, script)) continue;
      add_option(name, value);
    }
    add_credentials_in_word(word);
  }
}

// The word may be a URL, a list such as "user=me;password=x", a header or a whole script.
void Secrets::add_credentials_in_word(std::string_view word) {
  for (const auto& [user, password] : logins_in_urls(word)) {
    if (is_reference(password, word)) continue;
    add_credential(user, password);
    add_credential(user, percent_decoded(password));
  }
  if (word.find_first_of(" \t\r\n") != word.npos) return add_credentials_in(word);
  for (std::size_t at = 0; (at = word.find('=', at)) != word.npos;) {
    const std::string_view name = name_before(word.substr(0, at));
    const std::string_view rest = word.substr(++at);
    const std::string_view value = rest.substr(0, rest.find_first_of("&;,"));
    if (is_reference(value, word)) continue;
    add_option(name, value);
    add_option(name, percent_decoded(value));
    if (rest.size() > value.size() && !has_second_field(rest)) add_option(name, rest);
  }
  add_assignments_in(word);
}

// Finds `name: value`, `name = value` or `name value` as the whole line, and `name: value` or
// `name = "value"` anywhere in it.
void Secrets::add_assignments_in(std::string_view line) {
  for (std::size_t at = 0; (at = line.find_first_of(":= \t", at)) != line.npos; ++at) {
    const std::string_view before = line.substr(0, at);
    const std::string_view name = name_before(trimmed(before, "\"'"));
    if (!names_credential(name)) continue;
    const std::string_view rest = trimmed(line.substr(at));
    const bool has_sign = rest.starts_with(':') || rest.starts_with('=');
    const std::string_view value = trimmed(rest.substr(has_sign ? 1 : 0));
    const std::string_view first_word = value.substr(0, value.find_first_of(" \t,;"));
    if (value.size() < 2 || is_reference(first_word, line)) continue;
    const bool is_quoted = value.front() == '"' || value.front() == '\'';
    // In prose, and in a request such as "GET key 1", a space assigns nothing. In a script, a
    // command may follow `NAME=value`.
    const bool may_have_spaces =
        is_quoted || rest.starts_with(':') || (has_sign && name == squall::lower_case(name));
    const bool is_whole_line = trimmed(before, " \t-\"'") == name && !has_second_field(value) &&
                               (may_have_spaces || !value.contains(' '));
    if (is_quoted && (has_sign || is_whole_line)) {
      std::string_view quoted = value;
      std::string content = take_quoted(quoted);
      while (value.front() == '\'' && quoted.starts_with('\''))  // YAML doubles that quote
        content += '\'' + take_quoted(quoted);
      if (!is_reference(content, line)) add_credential(name, content);
    }
    if (is_whole_line && (!is_quoted || value.back() != value.front())) add_credential(name, value);
    const bool is_scalar = !is_quoted && !std::string_view("{[").contains(value.front());
    if (rest.starts_with(':') && is_scalar && !value.starts_with("Bearer "))
      add_credential(name, first_word);
  }
}

void Secrets::add_credentials_in(std::string_view text) {
  for (const auto run :
       text | std::views::chunk_by([](char a, char b) { return is_of_name(a) && is_of_name(b); })) {
    const std::string_view name(run);
    if (!names_credential(name)) continue;
    for (const NestedValue& value : values_below(name, text)) {
      if (is_reference(value.text, text)) continue;
      if (!value.has_own_name) add_credential(name, value.text);
      if (value.has_own_name && !has_only_settings(value.text)) insert(value.text, "");
    }
  }
  for (const std::string_view line : squall::split_at_any(text, "\n")) {
    add_assignments_in(line);
    add_words(shell_words(line), line);
    add_words(plain_words(line), line);
  }
}

}  // namespace report
