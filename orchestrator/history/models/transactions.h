// SPDX-License-Identifier: Apache-2.0
// Histories of transactions with the steps [:append key value] and [:r key list].
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "orchestrator/history/formats/events.h"
#include "orchestrator/history/pairing.h"
#include "orchestrator/linearizability/history.h"
#include "orchestrator/linearizability/model_result.h"
#include "proxy/wire/result.h"

namespace linearizability {

// From the strongest to the weakest.
enum class Consistency : std::uint8_t {
  strict_serializable,
  serializable,
  snapshot_isolation,
  read_committed,
};
// Reads "snapshot-isolation", or "snapshot_isolation" as in a kind's file.
std::optional<Consistency> consistency_from(std::string name);
std::string consistency_names();  // "strict-serializable, ... or read-committed"

struct Transaction {
  struct Step {
    bool appends = false;
    bool answered = false;  // of a read: `list` is known
    std::uint32_t key = 0;
    std::uint32_t element = 0;
    std::vector<std::uint32_t> list{};
  };
  std::uint32_t line = 0;
  Timestamp call = 0;
  Timestamp ret = kNever;
  bool failed = false;  // it certainly had no effect
  std::vector<Step> steps{};
  std::string name{};  // in accounts; empty: its line

  bool completed() const { return ret != kNever; }
};

struct Transactions {
  std::vector<Transaction> transactions;  // sorted by call
  std::vector<std::string> keys;
  std::vector<std::string> elements;
};

class TransactionBuilder {
 public:
  explicit TransactionBuilder(Consistency consistency) : consistency_(consistency) {}

  squall::Result<void> add(const Event& event);
  // Why the history is too poor to pass even without an anomaly; empty if it is not.
  std::string unjudged() const;
  // Checks the history. The builder is empty afterwards.
  ModelResult judge();

 private:
  squall::Result<void> invoke(const Event& event);
  squall::Result<void> complete(const Event& event);
  squall::Result<std::vector<Transaction::Step>> steps_of(const Event& event);

  Consistency consistency_;
  Transactions history_;
  Pairing pairing_;
  Names keys_;
  Names elements_;
  std::unordered_map<std::uint64_t, std::uint32_t> appended_;  // by key and element, the line
  Timestamp now_ = 0;
};

}  // namespace linearizability
