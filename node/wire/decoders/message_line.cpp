// SPDX-License-Identifier: Apache-2.0
// The output of an external decoder. A misspelt field is an error, because a missing one would
// silently turn its rules off.
#include <algorithm>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "node/wire/decoders/decoder.h"

namespace node::decoders {
namespace {

class LineObject {
 public:
  LineObject(const nlohmann::json& object, std::initializer_list<std::string_view> keys)
      : object_(object) {
    if (!object.is_object()) throw std::invalid_argument("expected a JSON object");
    for (const auto& field : object.items()) {
      if (!std::ranges::contains(keys, field.key()))
        throw std::invalid_argument(
            fmt::format("the field '{}' is not one of {}", field.key(), fmt::join(keys, ", ")));
    }
  }

  template <class Value>
  std::optional<Value> get(const char* key, const char* expected) const {
    const auto* value = find<Value>(key, expected);
    return value == nullptr ? std::nullopt : std::optional(*value);
  }
  std::optional<std::uint64_t> number(const char* key) const {
    return get<std::uint64_t>(key, "a whole number from 0");
  }
  std::string text(const char* key) const { return get<std::string>(key, "a string").value_or(""); }
  std::uint64_t term() const {
    if (const auto found = number("term")) return *found;
    throw std::invalid_argument("the field 'term' is missing");
  }
  template <class Word>
  Word word(const char* key) const {
    constexpr auto kWords = words_of(Word{});
    const auto* found = std::ranges::find(kWords, text(key));
    if (found != kWords.end()) return static_cast<Word>(found - kWords.begin());
    throw std::invalid_argument(
        fmt::format("'{}' must be one of {}", key, fmt::join(kWords, ", ")));
  }
  std::span<const nlohmann::json> list(const char* key) const {
    const auto* all = find<nlohmann::json::array_t>(key, "a list");
    return all == nullptr ? std::span<const nlohmann::json>() : *all;
  }
  std::vector<raft::NodeId> nodes(const char* key) const {
    std::vector<raft::NodeId> all;
    for (const nlohmann::json& name : list(key)) {
      const auto found = NodeLayout{}.node_at(name.is_string() ? name.get<std::string>() : "");
      if (!found)
        throw std::invalid_argument(fmt::format("'{}' must list names or addresses of nodes", key));
      all.push_back(*found);
    }
    return all;
  }

 private:
  template <class Value>
  const Value* find(const char* key, const char* expected) const {
    const auto field = object_.find(key);
    if (field == object_.end() || field->is_null()) return nullptr;
    if (const auto* value = field->get_ptr<const Value*>()) return value;
    throw std::invalid_argument(fmt::format("'{}' must be {}", key, expected));
  }

  const nlohmann::json& object_;
};

WireEntry read_entry_object(const nlohmann::json& json) {
  const LineObject object(json, {"term", "digest", "change", "nodes", "member", "at_once"});
  // The content itself may serve as a digest, whatever its size.
  const auto digest = object.get<std::string>("digest", "a string");
  WireEntry entry{.term = object.term(),
                  .digest = digest ? content_digest(*digest) : "",
                  .nodes = object.nodes("nodes"),
                  .member = object.text("member"),
                  .at_once = object.get<bool>("at_once", "true or false") == true};
  if (!object.text("change").empty() || !entry.nodes.empty())
    entry.change = object.word<WireChange>("change");
  return entry;
}

}  // namespace

WireMessage read_message_line(std::string_view line) {
  const auto json = nlohmann::json::parse(line, nullptr, /*allow_exceptions=*/false);
  const LineObject object(
      json, {"type", "term", "log_index", "log_term", "commit_index", "success", "entries",
             "voters", "read", "sender_id", "group", "voter_ids", "ends_log", "error"});
  if (const auto error = object.get<std::string>("error", "a string"))
    throw Undecodable("the decoder says: " + error->substr(0, 200));
  WireMessage message{.type = object.word<WireType>("type"),
                      .term = object.term(),
                      .log_index = object.number("log_index"),
                      .log_term = object.number("log_term"),
                      .commit_index = object.number("commit_index"),
                      .success = object.get<bool>("success", "true or false"),
                      .voters = object.nodes("voters"),
                      .read = object.text("read"),
                      .sender_id = object.text("sender_id"),
                      .group = object.text("group"),
                      .ends_log = object.get<bool>("ends_log", "true or false") == true};
  for (const nlohmann::json& id : object.list("voter_ids")) {
    if (!id.is_string()) throw std::invalid_argument("'voter_ids' must list strings");
    message.voter_ids.push_back(id);
  }
  for (const nlohmann::json& entry : object.list("entries"))
    message.entries.push_back(read_entry_object(entry));
  if (message.is_append() && json.contains("entries"))
    message.type = message.entries.empty() ? WireType::heartbeat : WireType::append_entries;
  return message;
}

}  // namespace node::decoders
