// SPDX-License-Identifier: Apache-2.0
// The fields of the operations on sets, lists, locks, watches and queues. They travel as a JSON
// object in Operation::value and OpResult::value, with the names that a driver sees, and the
// history has the same text. docs/reference/protocols.md lists them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/protocol.h"
#include "proxy/wire/result.h"

namespace node {

enum class QueueChange : std::uint8_t { trim, purge, remove, scale, remove_peer, add_peer };
constexpr std::array<std::string_view, 6> words_of(QueueChange) {
  return {"trim", "purge", "delete", "scale", "remove_peer", "add_peer"};
}

constexpr bool resizes(QueueChange change) {
  return change >= QueueChange::scale;
}
constexpr bool empties(QueueChange change) {
  return change == QueueChange::purge || change == QueueChange::remove;
}

// A driver sees a message's id with its padding, as `value`. The history has the id alone.
inline constexpr char kPadding = '_';

struct QueueDelivery {
  std::string value{};
  std::string receipt{};      // by which the same driver acknowledges it
  std::int64_t position = 0;  // 0: unknown
  bool is_first = false;      // the server says that it has not delivered the message before
  std::int64_t padding = 0;   // the bytes that followed `value`
  friend bool operator==(const QueueDelivery&, const QueueDelivery&) = default;
};

struct TxnStep {
  bool appends = false;
  std::string key{};
  std::string element{};            // of an append
  std::vector<std::string> list{};  // of a read, in a reply
  friend bool operator==(const TxnStep&, const TxnStep&) = default;
};

struct WatchEvent {
  enum class Type : std::uint8_t {
    write,
    deletion,
    progress,  // no change: the stream has delivered all events up to the revision
  };
  std::int64_t revision = 0;
  std::string value{};  // of a write
  Type type = Type::write;
  friend bool operator==(const WatchEvent&, const WatchEvent&) = default;
};

// Each operation has only the fields that name it.
struct RequestFields {
  std::string element{};       // add
  std::vector<TxnStep> txn{};  // txn
  std::string owner{};         // acquire, renew, release, fenced_write
  std::int64_t ttl_ms = 0;     // acquire, renew
  std::int64_t token = 0;      // renew, release, fenced_write
  std::string lease{};         // the same
  std::string value{};         // fenced_write
  std::int64_t stream = 0;     // watch
  std::int64_t after = 0;      // watch
  std::int64_t wait_ms = 0;    // watch
  // A watch has these only if they are set.
  std::int64_t subscription = 0;  // counts the times that the watcher began anew, without resuming
  std::int64_t pause_ms = 0;      // after each event that the driver reads from this stream
  bool progress = false;          // asks the server for a progress notification
  // Of queues, beside `ttl_ms`, which is the time for an ack.
  std::string id{};                     // publish
  std::int64_t size = 0;                // publish: with the padding
  std::int64_t count = 0;               // fetch: the most messages; scale: the replicas
  std::vector<std::string> receipts{};  // ack
  QueueChange change{};                 // administer
  std::int64_t position = 0;            // trim: the first one that stays
  std::string peer{};                   // remove_peer, add_peer
  friend bool operator==(const RequestFields&, const RequestFields&) = default;
};

struct ReplyFields {
  std::vector<std::string> elements{};   // read_set
  std::vector<TxnStep> txn{};            // txn: the steps of the request
  std::int64_t token = 0;                // acquire
  std::string lease{};                   // acquire
  std::optional<std::int64_t> ttl_ms{};  // acquire, if the server says what it granted
  std::vector<WatchEvent> events{};      // watch
  std::int64_t compacted = 0;  // watch: the stream has ended, and only this revision on remains
  std::int64_t revision = 0;   // delete; 0: the key was absent
  std::int64_t position = 0;   // publish; 0: unknown
  std::vector<QueueDelivery> messages{};  // fetch
  bool confirmed = false;                 // ack: by the server
  std::vector<std::string> members{};     // inspect_queue; empty: the node has no replica
  std::string digest{};                   // inspect_queue
  friend bool operator==(const ReplyFields&, const ReplyFields&) = default;
};

// Precondition of all four: !is_of_register(kind).
std::string text_of(OpKind kind, const RequestFields& request);
std::string text_of(OpKind kind, const ReplyFields& reply);
// Safe for any text. They ignore unknown fields. An error completes "the request ..." or "the
// reply ...".
squall::Result<RequestFields> request_fields(OpKind kind, std::string_view text);
squall::Result<ReplyFields> reply_fields(OpKind kind, std::string_view text);

// Whether the operation changes nothing, so that a client may retry it.
bool only_reads(const Operation& operation);

}  // namespace node
