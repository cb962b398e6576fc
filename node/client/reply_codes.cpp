// SPDX-License-Identifier: Apache-2.0
#include "node/client/reply_codes.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "node/wire/rpc/mapping/vocabulary.h"

namespace node::client {
namespace {

// An address or a time is one word. A full stop after a number is no part of it.
std::vector<std::string_view> words_in(std::string_view text) {
  const auto is_alnum = [text](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  const auto joins_digits = [text](std::size_t at) {
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    return at + 1 < text.size() && std::string_view(".:-").contains(text[at]) &&
           is_digit(text[at - 1]) && is_digit(text[at + 1]);
  };
  std::vector<std::string_view> words;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!is_alnum(at)) continue;
    const std::size_t begin = at;
    while (is_alnum(at) || joins_digits(at))
      ++at;
    words.push_back(text.substr(begin, at - begin));
  }
  return words;
}

// A longer number is an id or a time. Small letters make a name or a unit, as in n1 and 5ms.
bool may_be_code(std::string_view word) {
  constexpr std::size_t kLongestCode = 6;
  const std::size_t digits = word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
  return digits != word.npos && word.size() - digits <= kLongestCode &&
         word.find_first_not_of("0123456789", digits) == word.npos;
}

// These change with the value, the node or the leader, none of which the survey varies.
bool names_a_measure(std::string_view path) {
  constexpr std::array kEndings{
      "size", "bytes",  "length",      "len",        "keys",      "total",   "ttl",      "epoch",
      "view", "ballot", "round",       "generation", "shard",     "group",   "port",     "pid",
      "from", "src",    "peer",        "sender",     "member",    "replica", "applied",  "uptime",
      "term", "index",  "idx",         "commit",     "committed", "offset",  "position", "lsn",
      "xid",  "era",    "incarnation", "lease",      "session"};
  const std::string letters = rpc::letters_of(rpc::leaf_of(path));
  const auto ends_it = [&letters](const char* ending) { return letters.ends_with(ending); };
  return rpc::names_a_quantity(path) ||
         (!rpc::names_a_status(path) && std::ranges::any_of(kEndings, ends_it));
}

}  // namespace

std::vector<ReplyCode> codes_in(const Tree& leaf) {
  const bool has_digits = leaf.kind == Tree::Kind::number || leaf.kind == Tree::Kind::text;
  if (!has_digits || leaf.key == kStatusKey || names_a_measure(leaf.key)) return {};
  const std::string text = leaf.shown();
  const std::vector<std::string_view> words = words_in(text);
  std::vector<ReplyCode> codes;
  for (std::size_t at = 0; at < words.size(); ++at) {
    const std::string_view before = at > 0 ? words[at - 1] : "";
    const std::string_view after = at + 1 < words.size() ? words[at + 1] : "";
    const bool has_unit = after == "ms" || after == "us" || after == "bytes" || after == "keys";
    if (!may_be_code(words[at]) || has_unit || names_a_measure(before)) continue;
    // A word with a digit may change too, so it cannot be a part of the name.
    const bool is_label = before.find_first_of("0123456789") == before.npos;
    codes.push_back({leaf.key + ' ' + (is_label ? std::string(before) : std::to_string(at)),
                     std::string(words[at])});
  }
  return codes;
}

bool has_code(const Tree& leaf, std::string_view word) {
  const std::string text = leaf.shown();
  return std::ranges::contains(words_in(text), word);
}

bool names_a_count_of_nodes(std::string_view path) {
  constexpr std::array kParts{"cop",  "repl", "ack",    "vote",    "ask",
                              "node", "peer", "quorum", "confirm", "majority"};
  const std::string letters = rpc::letters_of(rpc::leaf_of(path));
  return std::ranges::any_of(kParts, [&](const char* part) { return letters.contains(part); });
}

}  // namespace node::client
