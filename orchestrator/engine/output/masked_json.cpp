// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/masked_json.h"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>

namespace engine {
namespace {

// Programs open or decode the values of these fields.
constexpr auto kFieldsOfData = std::to_array<std::string_view>(
    {"file", "folder", "path", "paths", "where", "shared_folder", "zlib", "campaign", "commit"});

// Programs compare the values of these fields with squall's own words.
constexpr auto kFieldsOfWords = std::to_array<std::string_view>(
    {"cat",   "check", "cluster", "delta", "event", "evidence", "excuse",  "fault", "faults",
     "group", "id",    "kinds",   "name",  "node",  "op",       "outcome", "role",  "rule",
     "rules", "state", "topic",   "type",  "types", "verdict",  "what",    "who"});

bool is_word_of_squall(std::string_view text) {
  return text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_.") == text.npos;
}

// The string that begins at `open`, with its quotes.
std::string_view string_token_at(std::string_view json, std::size_t open) {
  std::size_t at = open + 1;
  while ((at = json.find_first_of("\"\\", at)) != json.npos && json[at] == '\\')
    at += 2;
  return json.substr(open, at == json.npos ? at : at + 1 - open);
}

std::string masked_token(std::string_view token, const report::Secrets& secrets) {
  using nlohmann::json;
  const json value = json::parse(token, nullptr, /*allow_exceptions=*/false);
  if (!value.is_string()) return secrets.masked(token);
  const auto& plain = value.get_ref<const std::string&>();
  const std::string masked = secrets.masked(plain);
  if (masked == plain) return std::string(token);
  return json(masked).dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace

std::string masked_json(std::string_view json, const report::Secrets& secrets) {
  if (secrets.empty()) return std::string(json);
  std::string result;
  std::string_view field;  // the latest one, whose array may still be open
  std::size_t done = 0;
  for (std::size_t open = 0; (open = json.find('"', done)) != json.npos;) {
    const std::string_view token = string_token_at(json, open);
    const std::string_view text = token.substr(1, token.size() - 2);
    result += json.substr(done, open - done);
    done = open + token.size();
    const bool is_field = json.substr(done).starts_with(':');
    if (is_field) field = text;
    const bool stays =
        (is_word_of_squall(text) && (is_field || std::ranges::contains(kFieldsOfWords, field))) ||
        (!is_field && std::ranges::contains(kFieldsOfData, field));
    result += stays ? token : masked_token(token, secrets);
  }
  return result.append(json.substr(done));
}

}  // namespace engine
