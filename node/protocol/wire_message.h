// SPDX-License-Identifier: Apache-2.0
// A Raft message of an unmodified server, as a decoder has read it from the server's traffic.
// docs/reference/wire.md explains the fields. A protocol may lack any of the optional ones.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/wire/envelope.h"
#include "proxy/wire/json.h"
#include "raft/types.h"

namespace node {

enum class WireType : std::uint8_t {
  request_vote,
  request_vote_reply,
  pre_vote,
  pre_vote_reply,
  append_entries,
  append_entries_reply,
  heartbeat,
  heartbeat_reply,
  install_snapshot,
  install_snapshot_reply,
  timeout_now,
  read_index,
  read_index_reply,
};
constexpr std::array<std::string_view, 13> words_of(WireType) {
  return {"request_vote",     "request_vote_reply",     "pre_vote",    "pre_vote_reply",
          "append_entries",   "append_entries_reply",   "heartbeat",   "heartbeat_reply",
          "install_snapshot", "install_snapshot_reply", "timeout_now", "read_index",
          "read_index_reply"};
}

// What an entry does to the membership. `set` takes effect when it is appended, as in the paper.
// The next three take effect when they are applied, as in etcd.
enum class WireChange : std::uint8_t { none, set, add, remove, keep, unknown };
constexpr std::array<std::string_view, 6> words_of(WireChange) {
  return {"none", "set", "add", "remove", "keep", "unknown"};
}

struct WireEntry {
  std::uint64_t term = 0;
  std::string digest{};  // of its content; empty: unknown
  WireChange change = WireChange::none;
  std::vector<raft::NodeId> nodes{};  // all voters after a `set`, or else the node of `member`
  std::string member{};               // the server's own id of the member that changes
  bool at_once = false;               // a `remove` takes effect when it is appended
  std::string write{};                // write_named_in() its content

  friend bool operator==(const WireEntry&, const WireEntry&) = default;
};

struct WireMessage {
  WireType type{};
  std::uint64_t term = 0;
  // A candidate's last entry, the entry before `entries`, the last one of a snapshot, the last one
  // that a reply acknowledges, or a read index.
  std::optional<std::uint64_t> log_index{};
  std::optional<std::uint64_t> log_term{};
  std::optional<std::uint64_t> commit_index{};
  std::optional<bool> success{};  // of a reply
  std::vector<WireEntry> entries{};
  std::vector<raft::NodeId> voters{};    // as of `log_index`
  std::string read{};                    // the id of the read that it asks for, confirms or answers
  std::string sender_id{};               // as in WireEntry::member
  std::string group{};                   // of a server that runs several
  std::vector<std::string> voter_ids{};  // in place of `voters`
  bool ends_log = false;  // of a rejection: `log_index` and `log_term` are the sender's last entry
  // Of an acknowledgement: the match index that it states, if that lies beyond its request.
  std::optional<std::uint64_t> claimed_index{};
  // Of the reply to a heartbeat: the match index that it states, if that lies before its request.
  std::optional<std::uint64_t> stored_index{};
  // These two are for people, and only a mapping gives them.
  std::string quote{};     // the call, with the server's own names and values
  std::string question{};  // why this reply lacks `success`, and the line that settles it

  bool is_append() const { return type == WireType::append_entries || type == WireType::heartbeat; }
  // Only the leader of its term sends it, to replicate its log.
  bool replicates() const { return is_append() || type == WireType::install_snapshot; }
  bool answers_leader() const {
    return type == WireType::append_entries_reply || type == WireType::heartbeat_reply ||
           type == WireType::install_snapshot_reply;
  }
  bool acknowledges() const { return answers_leader() && success == true && log_index > 0U; }
  // As in Figure 13, the reply to a snapshot may say so only by its leader's term. No proof.
  bool likely_accepts() const {
    return success.value_or(type == WireType::install_snapshot_reply && question.empty());
  }
  // A leader may count a heartbeat's reply in full, but it binds its sender only up to this index.
  std::uint64_t promised_index() const { return stored_index.value_or(log_index.value_or(0)); }
  bool grants_vote() const { return type == WireType::request_vote_reply && success == true; }

  friend bool operator==(const WireMessage&, const WireMessage&) = default;
};

// squall's clients write values such as "c1.7 ", which name their operation. Returns "c1.7" if the
// text has exactly one such name, and otherwise nothing.
std::string write_named_in(std::string_view text);

// Appends the fields to an open object.
void append_fields(proxy::JsonLine& line, const WireMessage& message);
// "append_entries (term 3, 2 entries, after index 40 of term 3, commit 40)"
std::string text_of(const WireMessage& message);
// The envelope that squall's own Raft would give the message, by which fault rules select it.
proxy::Envelope label_of(const WireMessage& message);

}  // namespace node
