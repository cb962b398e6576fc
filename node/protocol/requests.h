// SPDX-License-Identifier: Apache-2.0
// The fields of the operations on sets, lists, locks and watches. They travel as a JSON object in
// Operation::value and OpResult::value, with the names that a driver sees, and the history has the
// same text. docs/reference/protocols.md lists them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/protocol.h"
#include "proxy/wire/result.h"

namespace node {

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
