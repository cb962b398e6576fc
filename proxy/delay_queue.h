// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "proxy/rules.h"

namespace proxy {

// Keeps values until they are due; values with the same due time leave in the order in which they
// came.
template <typename T>
class DelayQueue {
 public:
  template <typename Value>
  void push(Time due, Value&& value) {
    std::size_t slot = values_.size();
    if (free_.empty()) {
      values_.push_back(T(std::forward<Value>(value)));
    } else {
      slot = free_.back();
      free_.pop_back();
      values_[slot] = std::forward<Value>(value);
    }
    heap_.push_back({due, next_sequence_++, slot});
    std::push_heap(heap_.begin(), heap_.end(), later);
  }

  // The next value that is due at `now`, or nullopt.
  std::optional<T> pop(Time now) {
    if (heap_.empty() || heap_.front().due > now) return std::nullopt;
    std::pop_heap(heap_.begin(), heap_.end(), later);
    const std::size_t slot = heap_.back().slot;
    heap_.pop_back();
    free_.push_back(slot);
    return std::move(values_[slot]);
  }

  // The due time of the next value, or nullopt if the queue is empty.
  std::optional<Time> next_due() const {
    if (heap_.empty()) return std::nullopt;
    return heap_.front().due;
  }

  std::size_t size() const { return heap_.size(); }

 private:
  // The heap moves these small entries; the values stay in their slots.
  struct Entry {
    Time due;
    std::uint64_t sequence;
    std::size_t slot;  // of values_
  };
  static constexpr auto later = [](const Entry& a, const Entry& b) {
    return a.due != b.due ? a.due > b.due : a.sequence > b.sequence;
  };

  std::vector<Entry> heap_;
  std::vector<T> values_;
  std::vector<std::size_t> free_;  // slots
  std::uint64_t next_sequence_ = 0;
};

}  // namespace proxy
