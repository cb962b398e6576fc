// SPDX-License-Identifier: Apache-2.0
#include "proxy/selection.h"

#include <algorithm>

namespace proxy {
namespace {

using Kind = Selection::Kind;
using Entries = Selection::Entries;

struct Meaning {
  MessageType type{};
  Kind kind{};
  Entries entries = Entries::any;
};

constexpr std::array<Meaning, words_of(MessageName{}).size()> kMeanings = {{
    {MessageType::request_vote, Kind::request},
    {MessageType::request_vote, Kind::reply},
    {MessageType::pre_vote, Kind::request},
    {MessageType::pre_vote, Kind::reply},
    {MessageType::append_entries, Kind::request},
    {MessageType::append_entries, Kind::reply},
    {MessageType::append_entries, Kind::request, Entries::none},
    {MessageType::append_entries, Kind::reply, Entries::none},
    {MessageType::install_snapshot, Kind::request},
    {MessageType::install_snapshot, Kind::reply},
    {MessageType::timeout_now, Kind::request},
    {MessageType::read_index, Kind::request},
    {MessageType::read_index, Kind::reply},
    {MessageType::client, Kind::request},
    {MessageType::client, Kind::reply},
}};

bool meets(MessageKind kind, Kind wanted) {
  return wanted == Kind::any || (kind == MessageKind::reply) == (wanted == Kind::reply);
}
bool meets(bool has_entries, Entries wanted) {
  return wanted == Entries::any || has_entries == (wanted == Entries::some);
}

}  // namespace

std::string_view name_of(MessageName name) {
  return words_of(name).at(static_cast<std::size_t>(name));
}

std::optional<MessageName> message_name_from(std::string_view word) {
  constexpr auto kWords = words_of(MessageName{});
  const auto* const found = std::find(kWords.begin(), kWords.end(), word);
  if (found == kWords.end()) return std::nullopt;
  return static_cast<MessageName>(found - kWords.begin());
}

std::optional<squall::Contradiction> Selection::contradiction() const {
  if (set_of(*this) != 0) return std::nullopt;
  return squall::Contradiction{entries == Entries::any ? "kind" : "entries",
                               "no message meets all of these conditions"};
}

MessageSet set_of(const Selection& selection) {
  MessageSet set = 0;
  for (std::size_t type = 0; type < kMessageTypes; ++type) {
    for (std::size_t kind = 0; kind < kMessageKinds; ++kind) {
      for (const std::uint32_t entries : {0U, 1U}) {
        const Envelope message{.type = static_cast<MessageType>(type),
                               .kind = static_cast<MessageKind>(kind),
                               .entries = entries};
        const auto has_name = [&](MessageName name) {
          const Meaning& meaning = kMeanings.at(static_cast<std::size_t>(name));
          return message.type == meaning.type && meets(message.kind, meaning.kind) &&
                 meets(entries > 0, meaning.entries);
        };
        const auto& names = selection.messages;
        if ((names.empty() || std::any_of(names.begin(), names.end(), has_name)) &&
            meets(message.kind, selection.kind) && meets(entries > 0, selection.entries)) {
          set |= set_of(message);
        }
      }
    }
  }
  return set;
}

}  // namespace proxy
