// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/wire_message.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/json_nodes.h"
#include "proxy/wire/parameters.h"

namespace node {

// Only the last letter of a client's name counts, since an encoding may put any byte before it.
std::string write_named_in(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789";
  constexpr std::string_view kAfterValue = " _\"\\,;\n";
  constexpr std::size_t kMaxNameLength = 32;
  std::string_view found;
  bool is_delimited = false;
  for (std::size_t dot = text.find('.', 1); dot != text.npos; dot = text.find('.', dot + 1)) {
    const std::size_t letter = text.find_last_not_of(kDigits, dot - 1);
    const std::size_t end = std::min(text.find_first_not_of(kDigits, dot + 1), text.size());
    const bool has_client = letter != text.npos && text[letter] >= 'a' && text[letter] <= 'z';
    if (!has_client || end == dot + 1 || end - letter > kMaxNameLength) continue;
    const std::string_view name = text.substr(letter, end - letter);
    if (!found.empty() && found != name) return {};
    found = name;
    // In a binary command, the next byte may be a digit that is no part of the name.
    is_delimited = is_delimited || end == text.size() || kAfterValue.contains(text[end]);
  }
  return is_delimited ? std::string(found) : "";
}

void append_fields(proxy::JsonLine& line, const WireMessage& message) {
  line.word("type", squall::json_value(message.type)).field("term", message.term);
  if (message.log_index) line.field("log_index", *message.log_index);
  if (message.log_term) line.field("log_term", *message.log_term);
  if (message.commit_index) line.field("commit_index", *message.commit_index);
  if (message.success) line.field("success", *message.success);
  if (!message.read.empty()) line.field("read", message.read);
  if (!message.sender_id.empty()) line.field("sender_id", message.sender_id);
  if (!message.group.empty()) line.field("group", message.group);
  if (message.ends_log) line.field("ends_log", true);
  if (message.claimed_index) line.field("claimed_index", *message.claimed_index);
  if (message.stored_index) line.field("stored_index", *message.stored_index);
  if (!message.quote.empty()) line.field("quote", message.quote);
  if (!message.question.empty()) line.field("question", message.question);
  if (!message.voter_ids.empty()) line.array("voter_ids", message.voter_ids);
  if (!message.voters.empty()) add_nodes(line, "voters", message.voters);
  if (message.entries.empty()) return;
  line.begin_array("entries");
  for (const WireEntry& entry : message.entries) {
    line.begin_object().field("term", entry.term);
    if (!entry.digest.empty()) line.field("digest", entry.digest);
    if (entry.change != WireChange::none) line.word("change", squall::json_value(entry.change));
    if (!entry.member.empty()) line.field("member", entry.member);
    if (!entry.write.empty()) line.field("write", entry.write);
    if (entry.at_once) line.field("at_once", true);
    if (!entry.nodes.empty()) add_nodes(line, "nodes", entry.nodes);
    line.end_object();
  }
  line.end_array();
}

std::string text_of(const WireMessage& message) {
  std::vector<std::string> parts;
  if (!message.group.empty()) parts.push_back("group " + message.group);
  if (message.term != 0) parts.push_back(fmt::format("term {}", message.term));
  const bool is_vote =
      message.type == WireType::request_vote_reply || message.type == WireType::pre_vote_reply;
  if (message.success == false) parts.emplace_back(is_vote ? "denied" : "rejected");
  if (message.success == true && is_vote) parts.emplace_back("granted");
  if (const std::size_t count = message.entries.size(); count > 0)
    parts.push_back(fmt::format("{} {}", count, count == 1 ? "entry" : "entries"));
  if (message.log_index) {
    parts.push_back(fmt::format("{} {}", message.is_append() ? "after index" : "up to index",
                                *message.log_index));
    if (message.log_term) parts.back() += fmt::format(" of term {}", *message.log_term);
  }
  if (message.commit_index) parts.push_back(fmt::format("commit {}", *message.commit_index));
  if (!message.read.empty()) parts.push_back("read " + message.read);
  const std::string name(squall::json_value(message.type));
  return parts.empty() ? name : fmt::format("{} ({})", name, fmt::join(parts, ", "));
}

proxy::Envelope label_of(const WireMessage& message) {
  using enum proxy::MessageType;
  constexpr std::array<proxy::MessageType, words_of(WireType{}).size()> kTypes{
      request_vote,   request_vote,   pre_vote,       pre_vote,         append_entries,
      append_entries, append_entries, append_entries, install_snapshot, install_snapshot,
      timeout_now,    read_index,     read_index};
  const bool is_reply = squall::json_value(message.type).ends_with("_reply");
  const bool has_entries =
      message.type == WireType::append_entries ||
      (message.type == WireType::append_entries_reply && message.success != false);
  return {.type = kTypes.at(static_cast<std::size_t>(message.type)),
          .kind = is_reply ? proxy::MessageKind::reply : proxy::MessageKind::request,
          .term = message.term,
          .entries = has_entries ? 1U : 0U};
}

}  // namespace node
