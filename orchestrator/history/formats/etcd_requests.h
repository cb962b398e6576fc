// SPDX-License-Identifier: Apache-2.0
// The requests that etcd's robustness tests record, one file for each client
// (client-1/operations.json). The fields are those of tests/robustness/model in etcd's source.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/linearizability/history.h"
#include "proxy/wire/result.h"

namespace linearizability::etcd {

// The number of a state of the whole store. Each request that changes a key adds 1.
using Revision = std::int64_t;

// A key that a read returned. Older files lack the version.
struct Found {
  std::string_view key;
  std::optional<std::string_view> value;  // nothing if the read asked for keys only
  Revision modified = 0;                  // 0 if not recorded
  std::int64_t version = 0;               // puts since the key's creation; 0 if not recorded
};

// An operation of a transaction, and its result if it has one.
struct Step {
  enum class Type : std::uint8_t { range, put, erase };
  Type type = Type::range;
  std::string_view key;
  std::string_view end;    // of a range; empty for one key
  std::int64_t limit = 0;  // of a range; 0 for none
  bool keys_only = false;
  std::string_view value;  // of a put: in quotes, or the hash of a long value
  std::int64_t lease = 0;

  std::vector<Found> found;
  std::optional<std::int64_t> count;  // of the keys in the range, whatever the limit
  std::int64_t deleted = 0;

  bool covers(std::string_view other) const;
};

// Compares the key's version if `version` is positive, else the revision of its last put.
struct Condition {
  std::string_view key;
  Revision revision = 0;
  std::int64_t version = 0;
};

struct Request {
  // A single read is a transaction of one step.
  enum class Type : std::uint8_t { transaction, grant, revoke, compact, defragment };
  enum class Refusal : std::uint8_t { none, compacted, future };

  Type type = Type::transaction;
  std::uint32_t client = 0;
  std::uint32_t line = 0;
  Timestamp call = 0;
  Timestamp ret = kNever;
  std::vector<Condition> conditions;
  std::array<std::vector<Step>, 2> branches;  // if the conditions hold; if they do not
  std::int64_t lease = 0;                     // to grant or revoke
  Revision asked = 0;                         // to compact or read; 0 reads the latest

  bool answered = false;
  bool failed = false;              // the answer says that a condition did not hold
  Refusal refusal = Refusal::none;  // of a compaction, or a read of an old revision
  // The store's revision after the request, or 0 if it is not known. A compaction shows only that
  // the store has reached the revision.
  Revision revision = 0;

  const std::vector<Step>& steps() const { return branches.at(failed ? 1 : 0); }
  // True if the request is known to have made its revision.
  bool writes() const;
};

struct Report {
  std::vector<Request> requests;
  std::vector<std::string> clients;
  StringPool texts;  // of the keys and values

  // Adds the requests of one client. An error begins with its line.
  squall::Result<void> add(std::string_view text, const std::string& client);
  // "line 7 of client-3"
  std::string place_of(const Request& request) const;
};

bool is_report(std::string_view text);

}  // namespace linearizability::etcd
