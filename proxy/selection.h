// SPDX-License-Identifier: Apache-2.0
// The messages that a fault of the network applies to, by what their envelopes say. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <tuple>
#include <vector>

#include "proxy/wire/envelope.h"
#include "proxy/wire/parameters.h"

namespace proxy {

// A message by its name in a scenario. `append_entries` includes heartbeats.
enum class MessageName : std::uint8_t {
  request_vote,
  request_vote_reply,
  pre_vote,
  pre_vote_reply,
  append_entries,
  append_entries_reply,
  heartbeat,        // an append_entries without entries
  heartbeat_reply,  // acknowledges no entries: the reply to a heartbeat, or a rejection
  install_snapshot,
  install_snapshot_reply,
  timeout_now,
  read_index,
  read_index_reply,
  client_request,
  client_reply,
};
constexpr std::array<std::string_view, 15> words_of(MessageName) {
  return {"request_vote",     "request_vote_reply",     "pre_vote",    "pre_vote_reply",
          "append_entries",   "append_entries_reply",   "heartbeat",   "heartbeat_reply",
          "install_snapshot", "install_snapshot_reply", "timeout_now", "read_index",
          "read_index_reply", "client_request",         "client_reply"};
}
std::string_view name_of(MessageName name);
std::optional<MessageName> message_name_from(std::string_view word);

// A message that meets all conditions is selected. The defaults select every message.
struct Selection {
  enum class Kind : std::uint8_t { any, request, reply };
  enum class Entries : std::uint8_t { any, some, none };
  friend constexpr std::array<std::string_view, 3> words_of(Kind) {
    return {"any", "request", "reply"};
  }
  friend constexpr std::array<std::string_view, 3> words_of(Entries) {
    return {"any", "some", "none"};
  }

  std::vector<MessageName> messages{};  // one of these; empty: any
  Kind kind = Kind::any;
  Entries entries = Entries::any;  // whether it carries or acknowledges log entries
  std::uint64_t term = 0;          // that it states; 0: any
  std::uint64_t port = 0;          // of either end of a server's packet; 0: any

  // Of the messages that meet the conditions above, counted on each link since the fault began:
  std::uint64_t after = 0;  // not the first so many,
  std::uint64_t every = 1;  // then the first of every so many,
  std::uint64_t count = 0;  // and at most so many in all; 0: no limit
  // Of the messages that remain, the first so many on all links together; 0: no limit.
  std::uint64_t next = 0;

  // Apart from `messages`.
  static constexpr auto parameters() {
    constexpr std::uint64_t kMost = 1'000'000'000'000;
    return std::tuple(
        squall::optional("kind", &Selection::kind, Kind::request, Kind::reply),
        squall::optional("entries", &Selection::entries, Entries::some, Entries::none),
        squall::optional("term", &Selection::term, 1, kMost),
        squall::optional("port", &Selection::port, 1, UINT16_MAX),
        squall::optional("after", &Selection::after, 1, kMost).as(squall::KeyRole::amount),
        squall::optional("every", &Selection::every, 2, kMost),
        squall::optional("count", &Selection::count, 1, kMost).as(squall::KeyRole::pressure),
        squall::optional("next", &Selection::next, 1, kMost));
  }
  std::optional<squall::Contradiction> contradiction() const;
  // Whether it counts messages, so that it depends on earlier ones.
  bool counts() const { return after != 0 || every != 1 || count != 0 || next != 0; }
  // Whether it needs more than a server's packet shows without a decoder.
  bool reads_content() const {
    return !messages.empty() || kind != Kind::any || entries != Entries::any || term != 0;
  }
  friend bool operator==(const Selection&, const Selection&) = default;
};

// The messages that meet `messages`, `kind` and `entries`.
MessageSet set_of(const Selection& selection);

}  // namespace proxy
