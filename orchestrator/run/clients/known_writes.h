// SPDX-License-Identifier: Apache-2.0
// The writes that a final read must show. Where reads may be stale, the finish needs them to tell
// whether it should read again. It judges nothing: the checks do that from the history.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "orchestrator/evidence/run_events.h"

namespace run {

class KnownWrites {
 public:
  // From the best to the worst.
  enum class Lag : std::uint8_t {
    none,
    skipped,  // the answer lacks only writes that are older than one that it has
    behind,
  };

  void on_history(const evidence::Operation& event);
  // `answer` is the success of a get, a read_set, or a transaction that only reads.
  Lag lag_of(const evidence::Operation& answer) const;

 private:
  static constexpr std::uint64_t kNever = UINT64_MAX;
  // Times are logical: they count history events.
  struct Value {
    std::string text;
    bool appends = false;
    std::uint64_t invoked = 0;
    std::uint64_t answered = kNever;
  };
  struct Register {
    std::uint64_t newest = 0;       // the last invocation of an acknowledged write
    std::vector<Value> candidates;  // for its present value
  };
  struct Element {
    std::uint64_t invoked = 0;
    bool is_known = false;  // it was acknowledged or read
  };
  using Collection = std::map<std::string, Element>;
  struct Open {
    std::uint64_t invoked = 0;
    std::vector<Element*> elements{};
  };

  void on_register(const evidence::Operation& event);
  void on_collection(const evidence::Operation& event);
  Lag lag_of(const std::string& key, const std::vector<std::string>& found) const;

  std::uint64_t now_ = 0;
  std::map<std::string, Open> open_;  // by client
  std::map<std::string, Register> registers_;
  std::map<std::string, Collection> collections_;  // sets and lists
};

}  // namespace run
