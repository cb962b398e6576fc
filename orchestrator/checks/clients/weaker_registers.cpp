// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/clients/weaker_registers.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "orchestrator/checks/clients/written_values.h"
#include "raft/assert.h"

namespace checks::from_clients {
namespace {

using linearizability::History;
using linearizability::Kind;
using linearizability::kNever;
using linearizability::Operation;
using linearizability::Outcome;
using linearizability::Timestamp;
using linearizability::Value;

using Place = std::size_t;  // in the history
constexpr Place kInitial = SIZE_MAX;

class KeyReducer {
 public:
  KeyReducer(History& history, const std::vector<OperationContext>& contexts, const Epoch& epoch,
             const Model& model)
      : history_(history), contexts_(contexts), epoch_(epoch), model_(model) {}

  void add(Place place) {
    const Operation& operation = at(place);
    if (operation.kind != Kind::read)
      values_.add(history_.values.at(operation.argument), operation.kind == Kind::append, place);
    has_appends_ = has_appends_ || operation.kind == Kind::append;
    overwrites_ = overwrites_ || operation.kind == Kind::write || operation.kind == Kind::cas;
    if (epoch_.has(contexts_[place].began)) places_.push_back(place);
  }

  bool can_judge() const { return places_.empty() || !needs_names() || !values_.is_ambiguous(); }

  void reduce_into(std::vector<Operation>& reduced) {
    if (needs_names()) note_observations();
    for (const Place place : places_)
      if (const std::optional<Operation> operation = reduce(place)) reduced.push_back(*operation);
  }

 private:
  const Operation& at(Place place) const { return history_.operations[place]; }
  bool needs_names() const { return !model_.writes_once || !epoch_.is_first(); }
  bool has_ended(Place place) const { return contexts_[place].ended < epoch_.until; }

  bool is_refused(Place place) const {
    return contexts_[place].failed || at(place).outcome == Outcome::cas_failed;
  }
  // Nobody saw an effect of the write, so the reduced history has none.
  bool is_dropped(Place place) const { return is_refused(place) && !seen_writes_.contains(place); }

  // The value that the answer shows, if any.
  std::optional<Value> seen_by(Place place) const {
    const Operation& operation = at(place);
    if (!has_ended(place)) return std::nullopt;
    if (operation.outcome == Outcome::cas_failed) return operation.output;
    if (operation.outcome != Outcome::ok || contexts_[place].failed) return std::nullopt;
    if (operation.kind == Kind::cas) return operation.expected;
    return operation.kind == Kind::read ? std::optional(operation.output) : std::nullopt;
  }

  void note_observations() {
    for (const Place place : places_) {
      const std::optional<Value> seen = seen_by(place);
      if (!seen) continue;
      if (model_.fresh_reads || at(place).kind != Kind::read) last_seen_[*seen] = at(place).call;
      std::set<Place> parts;
      for (const Place* write : values_.parts_of(history_.values.at(*seen)).writes) {
        if (!parts.insert(*write).second) has_copies_ = true;
      }
      seen_writes_.merge(parts);
    }
  }

  // The value as the reduced history has it for an operation that began at `call`. Nullopt if that
  // history can't tell.
  std::optional<Value> reduce_value(Value value, Timestamp call) {
    if (!needs_names()) return value;
    const auto parts = values_.parts_of(history_.values.at(value));
    if (parts.is_garbage) return value;
    if (!parts.is_complete) return std::nullopt;
    std::string text;
    std::set<Place> kept;
    for (const Place* write : parts.writes) {
      if (*write == kInitial) break;
      if (!epoch_.has(contexts_[*write].began)) {
        // An old put that was still in flight may have landed on a write of the epoch.
        const bool was_over = at(*write).ret != kNever && contexts_[*write].ended <= epoch_.from;
        if (at(*write).kind != Kind::append && !was_over) return std::nullopt;
      } else if (!model_.writes_once && (at(*write).ret >= call || is_dropped(*write))) {
        return std::nullopt;
      } else if (model_.writes_once || !kept.contains(*write)) {
        kept.insert(*write);
        text.insert(0, history_.values.at(at(*write).argument));
      }
    }
    return history_.values.intern(text);
  }

  std::optional<Operation> reduce(Place place) {
    Operation operation = at(place);
    if (!has_ended(place) || operation.ret == kNever) {
      if (operation.kind == Kind::read) return std::nullopt;
      operation.ret = kNever;
      operation.outcome = Outcome::unknown;
      return as_write(operation);
    }
    if (is_refused(place) && !model_.writes_once && seen_writes_.contains(place)) {
      operation.outcome = Outcome::ok;
      return as_write(operation);
    }
    if (is_refused(place)) return as_refusal(operation);
    if (operation.kind != Kind::read) return as_write(operation);
    if (!model_.fresh_reads && !can_contradict()) return std::nullopt;
    const std::optional<Value> output = reduce_value(operation.output, operation.call);
    operation.output = output.value_or(linearizability::kNil);
    // Where values are not unique, no other check finds a lost write.
    const bool must_be_fresh =
        model_.fresh_reads || (values_.is_ambiguous() && contexts_[place].is_settled);
    if (!must_be_fresh) operation.call = 0;
    return output ? std::optional(operation) : std::nullopt;
  }

  // Whether an old value can show more than values.cpp finds in it. Appends give it an order, but
  // not if it may be a state between two effects of one write.
  bool can_contradict() const {
    if (model_.writes_once) return has_appends_ || values_.is_ambiguous();
    return !overwrites_ && !has_copies_;
  }

  // A compare-and-set that can't be held to its comparison is a plain write.
  Operation as_write(Operation operation) {
    if (operation.kind != Kind::cas) return operation;
    const std::optional<Value> expected = reduce_value(operation.expected, operation.call);
    operation.expected = expected.value_or(linearizability::kNil);
    if (!expected) operation.kind = Kind::write;
    return operation;
  }

  std::optional<Operation> as_refusal(Operation operation) {
    RAFT_ASSERT(operation.ret != kNever);
    const bool shows_value = operation.outcome == Outcome::cas_failed;
    if (!shows_value && operation.outcome != Outcome::cas_failed_without_output)
      return std::nullopt;
    if (!needs_names()) return operation;
    // The reduced history lacks writes that nobody saw, and any of these may be the reason for a
    // refusal. But not if the expected value is still there afterwards.
    const auto again = last_seen_.find(operation.expected);
    const bool is_seen_afterwards = again != last_seen_.end() && again->second >= operation.ret;
    if (!shows_value && !is_seen_afterwards) return std::nullopt;
    const std::optional<Value> value =
        reduce_value(shows_value ? operation.output : operation.expected, operation.call);
    if (!value) return std::nullopt;
    if (shows_value && operation.output == operation.expected) {
      operation.output = operation.expected = *value;  // no order explains this refusal
      return operation;
    }
    if (shows_value) {
      operation.kind = Kind::read;
      operation.outcome = Outcome::ok;
      operation.output = *value;
      return operation;
    }
    // Only a value that is the epoch's own stands for one state.
    const bool is_of_epoch =
        *value == operation.expected && (epoch_.is_first() || *value != linearizability::kNil);
    return is_of_epoch ? std::optional(operation) : std::nullopt;
  }

  History& history_;
  const std::vector<OperationContext>& contexts_;
  const Epoch& epoch_;
  const Model& model_;
  bool has_appends_ = false;
  bool overwrites_ = false;
  bool has_copies_ = false;  // a value has an append twice
  WrittenValues<Place> values_{kInitial};
  std::vector<Place> places_;  // of the epoch's operations
  std::set<Place> seen_writes_;
  std::map<Value, Timestamp> last_seen_;  // the call of the last operation that saw the value
};

}  // namespace

Reduced reduce(History& history, const std::vector<OperationContext>& contexts, const Epoch& epoch,
               const Model& model) {
  RAFT_ASSERT(contexts.size() >= history.operations.size());
  std::map<std::uint32_t, KeyReducer> keys;
  for (Place place = 0; place < history.operations.size(); ++place) {
    if (contexts[place].began.began >= epoch.until) break;
    keys.try_emplace(history.operations[place].key, history, contexts, epoch, model)
        .first->second.add(place);
  }
  Reduced reduced;
  for (auto& [key, reducer] : keys) {
    if (reducer.can_judge()) {
      reducer.reduce_into(reduced.operations);
    } else {
      reduced.unjudged_keys.push_back(key);
    }
  }
  std::ranges::stable_sort(reduced.operations, {}, &Operation::call);
  return reduced;
}

}  // namespace checks::from_clients
