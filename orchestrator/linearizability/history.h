// SPDX-License-Identifier: Apache-2.0
// The history of a store as its clients observed it, in the form that the checkers read: one record
// per operation (Herlihy and Wing 1990). The parsers and the check `linearizable` build it.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

namespace linearizability {

// Only the order of timestamps matters. Operation a precedes b if a returned strictly before b was
// called; two operations that share a timestamp are concurrent.
using Timestamp = std::int64_t;
inline constexpr Timestamp kNever = std::numeric_limits<Timestamp>::max();

// The index of a value in History::values. Equal values have equal indexes.
using Value = std::uint32_t;
// No value: the empty string, which is always interned first.
inline constexpr Value kNil = 0;

enum class Kind : std::uint8_t {
  read,
  write,
  append,  // appends `argument` to the current value, or adds it to that of a counter
  cas,     // compare-and-set: writes `argument` if the current value is `expected`
};

// An operation that certainly had no effect and returned no value is not part of a history.
enum class Outcome : std::uint8_t {
  ok,          // the read returned `output`, the write or append took effect, the cas wrote
  cas_failed,  // the cas found `output`, which differs from `expected`
  cas_failed_without_output,  // the cas found some value other than `expected`
  unknown,  // a timeout or a crash: it took effect once after its call, or never; `ret` is kNever
};

struct Operation {
  Timestamp call = 0;
  Timestamp ret = kNever;
  Kind kind = Kind::read;
  Outcome outcome = Outcome::unknown;
  std::uint32_t client = 0;
  std::uint32_t key = 0;
  Value argument = kNil;  // of write, append and cas
  Value expected = kNil;  // of cas
  Value output = kNil;    // of a completed read and of Outcome::cas_failed
  // The cluster's own claim about the order, or 0 for none. For a mutation: the log index of its
  // entry. For a read: the last log index applied to the state that answered it, or the index of
  // the read's own entry.
  std::uint64_t log_index = 0;
  std::uint32_t line = 0;         // of the invocation in the input file, from 1
  std::uint32_t answer_line = 0;  // of the completion; only the check `linearizable` sets it
  bool deletes = false;           // a write of kNil, for those who draw it

  bool completed() const { return outcome != Outcome::unknown; }
  // True if the operation changed the state, or may have.
  bool mutates() const {
    return kind != Kind::read && (outcome == Outcome::ok || outcome == Outcome::unknown);
  }
};

// Interned strings. The bytes of an interned string never move.
class StringPool {
 public:
  StringPool();
  StringPool(const StringPool&) = delete;
  StringPool& operator=(const StringPool&) = delete;
  StringPool(StringPool&&) = default;
  StringPool& operator=(StringPool&&) = default;

  Value intern(std::string_view text);
  std::string_view at(Value value) const { return texts_[value]; }
  std::size_t size() const { return texts_.size(); }

 private:
  // A slot of the hash table, which uses linear probing.
  struct Slot {
    std::uint32_t hash = 0;
    Value number = 0;  // the value plus one; 0 marks an empty slot
  };

  std::string_view copy(std::string_view text);
  void grow();

  std::vector<std::string_view> texts_;
  std::vector<Slot> slots_;
  std::vector<std::vector<char>> blocks_;
};

// The whole number that a text spells, or 0. Sums wrap around instead of overflowing.
std::uint64_t number_in(std::string_view text);

struct History {
  std::vector<Operation> operations;  // sorted by call
  std::vector<std::string> keys;
  std::vector<std::string> clients;
  StringPool values;
  Value initial = kNil;  // of every key, before its first write
  // True if values are literals as written in the input: strings keep their quotes, and the empty
  // string is nil. False if every value is a string without quotes.
  bool verbatim = false;
  bool counts = false;  // the values are whole numbers, and an append adds its argument
  // True if clients received the log indexes with their results (versions.h). An order that
  // contradicts them is then no linearization.
  bool versioned = false;
};

}  // namespace linearizability
