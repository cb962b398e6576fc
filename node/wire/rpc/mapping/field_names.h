// SPDX-License-Identifier: Apache-2.0
// Which of Raft's numbers a field's name stands for. A name has up to two parts: a quantity, and
// the entry that it belongs to.
//
//   currentTerm        the term of no entry               kTerm
//   preLogIdx          the index of the previous entry    kPrevLogIndex
//   prev_log.term      the term of the previous entry     kPrevLogTerm
//   leader_commit      the index of the committed entry   kCommitIndex
//   retry_after        has a word that is not Raft's      nothing
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace node::rpc {

struct FieldName {
  enum class Quantity : std::uint8_t { unstated, index, term };
  enum class Entry : std::uint8_t {
    unstated,
    some,  // the name says only "log" or "entry"
    previous,
    last,
    next,
    committed,
    matched,
    snapshot,
    several,  // as in prev_commit_index
  };

  Quantity quantity = Quantity::unstated;
  Entry entry = Entry::unstated;

  // As lastLogIndex does. A client's request may have an `index` or a `term` too.
  bool is_position_in_log() const {
    return quantity != Quantity::unstated && entry != Entry::unstated;
  }
  friend bool operator==(FieldName, FieldName) = default;
};

namespace field {
using Quantity = FieldName::Quantity;
using Entry = FieldName::Entry;
inline constexpr FieldName kTerm{Quantity::term, Entry::unstated};
inline constexpr FieldName kLogTerm{Quantity::term, Entry::some};
inline constexpr FieldName kPrevLogTerm{Quantity::term, Entry::previous};
inline constexpr FieldName kLastLogTerm{Quantity::term, Entry::last};
inline constexpr FieldName kLastIncludedTerm{Quantity::term, Entry::snapshot};
inline constexpr FieldName kIndex{Quantity::index, Entry::unstated};
inline constexpr FieldName kLogIndex{Quantity::index, Entry::some};
inline constexpr FieldName kPrevLogIndex{Quantity::index, Entry::previous};
inline constexpr FieldName kLastLogIndex{Quantity::index, Entry::last};
inline constexpr FieldName kNextIndex{Quantity::index, Entry::next};
inline constexpr FieldName kCommitIndex{Quantity::index, Entry::committed};
inline constexpr FieldName kMatchIndex{Quantity::index, Entry::matched};
inline constexpr FieldName kLastIncludedIndex{Quantity::index, Entry::snapshot};
}  // namespace field

// Of the field at this path. Nothing unless all words of its name are Raft's.
std::optional<FieldName> raft_name_of(std::string_view path);

}  // namespace node::rpc
