// SPDX-License-Identifier: Apache-2.0
// Sets that only grow: add and read. Such a history is decided in O(n log n).
//
// The state of the set only grows, so the reads form a chain of subsets. An element was added
// between the last read without it and the first read with it. That puts all operations in an
// order, except those between the same two states. The history is linearizable if and only if no
// operation returned before the call of one that the order puts before it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/history/formats/events.h"
#include "orchestrator/history/pairing.h"
#include "orchestrator/linearizability/history.h"
#include "orchestrator/linearizability/model_result.h"
#include "proxy/wire/result.h"

namespace linearizability {

struct SetOperation {
  bool reads = false;
  bool completed = false;
  bool failed = false;  // an add that certainly had no effect
  std::uint32_t key = 0;
  std::uint32_t line = 0;
  Timestamp call = 0;
  Timestamp ret = kNever;
  std::uint32_t element = 0;              // of an add
  std::vector<std::uint32_t> found{};     // of a read, sorted
  std::vector<std::uint32_t> repeated{};  // of a read, sorted: each further copy of an element
  std::uint64_t server = 0;               // that answered a read, if the history says so
  bool is_final = false;                  // the server's last read, when all faults were over
};

struct SetHistory {
  std::vector<SetOperation> operations;  // sorted by call
  std::vector<std::string> keys;
  std::vector<std::string> elements;
};

// Returns the first anomaly of each key.
std::vector<Anomaly> check_sets(const SetHistory& history);

class SetBuilder {
 public:
  squall::Result<void> add(const Event& event);
  // Why the history is too poor to pass even without an anomaly; empty if it is not.
  std::string unjudged() const;
  // Checks the history. The builder is empty afterwards.
  ModelResult judge();

 private:
  squall::Result<void> invoke(const Event& event);
  squall::Result<void> complete(const Event& event);
  squall::Result<void> take_result(const Form& found, SetOperation& read);

  SetHistory history_;
  std::optional<bool> wrapped_;  // values are [key value], as for independent keys
  Pairing pairing_;
  Names keys_;
  Names elements_;
  Timestamp now_ = 0;
};

}  // namespace linearizability
