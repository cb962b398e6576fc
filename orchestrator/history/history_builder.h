// SPDX-License-Identifier: Apache-2.0
// Builds the history of a register, a key-value store or a counter from events, and rejects events
// that contradict each other.
//
// In Jepsen's form, the value of an event is the value that is read or written, or [expected new]
// of a compare-and-set. In a history of independent keys it is wrapped as [key value]. Tests of
// etcd add the version of the register, as [version value] or {:version 3 :value 7}. The
// invocations show which of these wrappings a history uses, because they have nil in place of the
// version.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/history/formats/events.h"
#include "orchestrator/history/pairing.h"
#include "orchestrator/linearizability/history.h"
#include "orchestrator/linearizability/model.h"
#include "orchestrator/linearizability/versions.h"
#include "proxy/wire/result.h"

namespace linearizability {

// The meaning of the completion `fail` of a compare-and-set.
enum class FailedCas : std::uint8_t {
  no_effect,      // it had no effect, for whatever reason; Jepsen's definition
  found_another,  // the register held another value than expected
};

class HistoryBuilder {
 public:
  // Without `failed_cas` the layout of the events decides, see Event::names_cause.
  explicit HistoryBuilder(Model model, std::optional<FailedCas> failed_cas = {});

  // An event that is rejected is not part of the history.
  squall::Result<void> add(const Event& event);

  struct Built {
    History history;
    // Operations that say nothing about the values: those that certainly had no effect, and reads
    // without a result.
    std::uint64_t left_out = 0;
    std::uint64_t found_another = 0;  // failed compare-and-sets read as FailedCas::found_another
    bool has_only_writes = false;     // no client even tried a read or a cas
    std::vector<std::uint32_t> unordered_keys;  // their versions are not judged, see versions.h
    std::optional<Anomaly> stale_version;
    // The operations that found their key missing. They have the output nil.
    std::vector<std::size_t> without_key;
    std::vector<Operation> failed_writes;  // they certainly had no effect
  };
  // Operations that are still pending get an unknown outcome. The builder is empty afterwards.
  Built finish();

 private:
  // The parts of an event's value.
  struct Parts {
    Scalar key;
    Scalar expected;
    Scalar argument;
    std::uint64_t version = 0;  // 0 for none
  };
  struct Wrapping {
    bool key = false;
    bool version = false;
    friend bool operator==(const Wrapping&, const Wrapping&) = default;
  };

  static squall::Result<Wrapping> wrapping_of(const Event& event, Kind kind);
  static bool take_value(const Form& value, Kind kind, Parts& parts);
  squall::Result<Parts> unwrap(const Event& event, Kind kind) const;
  squall::Result<void> check_wrapping(const Event& event, Kind kind);
  squall::Result<void> invoke(const Event& event, Kind kind);
  squall::Result<void> complete(const Event& event, Kind kind);
  squall::Result<void> succeed(Operation& operation, const Event& event, const Parts& parts);
  void fail(Operation& operation, const Event& event, const Parts& parts);
  void see_version(const Operation& operation);
  squall::Result<Value> store(const Scalar& scalar);
  bool equals(Value value, const Scalar& scalar) const;

  Model model_;
  std::optional<FailedCas> failed_cas_;
  History history_;
  Names keys_;
  Pairing pairing_;
  std::optional<bool> keyed_;
  std::optional<Wrapping> wrapping_;
  std::vector<Sighting> sightings_;
  std::set<Timestamp> without_key_;  // by their calls
  std::vector<Operation> failed_writes_;
  Timestamp now_ = 0;
  std::uint64_t found_another_ = 0;
  std::string scratch_;
};

// The literal of a value as History::verbatim keeps it: a string gets its quotes back, so that it
// differs from the number with the same digits. nil is the empty string.
std::string_view literal_of(const Scalar& scalar, std::string& scratch);

}  // namespace linearizability
