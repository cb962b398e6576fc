// SPDX-License-Identifier: Apache-2.0
// The events of one log, in memory. One thread may add events while another takes earlier ones.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

namespace evidence {

template <class Event>
class EventQueue {
 public:
  // `file` is a number as in Where.
  explicit EventQueue(std::uint32_t file) : file_(file) {}

  // The slot for the next event, with its `where` set. Its other members have stale values: reusing
  // their memory is what makes this queue fast.
  Event& add() {
    if (open_.used == open_.events.size()) open_.events.emplace_back();
    Event& event = open_.events[open_.used++];
    event.where = {file_, ++lines_};
    return event;
  }
  std::uint32_t lines() const { return lines_; }
  // Drops the events after the first `lines`. They must not be published yet.
  void cut_to(std::uint32_t lines) { open_.used -= std::exchange(lines_, lines) - lines; }

  // Lets take() see the events added so far. No other call may run meanwhile.
  void publish() {
    if (open_.used == 0) return;
    published_.push_back(std::exchange(open_, {}));
    if (spare_.empty()) return;
    open_.events = std::move(spare_.back());
    spare_.pop_back();
  }

  // The oldest published event, valid until the next call. Null if there is none.
  const Event* take() {
    if (!published_.empty() && taken_ == published_.front().used) {
      spare_.push_back(std::move(published_.front().events));
      published_.pop_front();
      taken_ = 0;
    }
    return published_.empty() ? nullptr : &published_.front().events[taken_++];
  }

 private:
  struct Batch {
    std::vector<Event> events;
    std::size_t used = 0;
  };

  std::uint32_t file_;
  std::uint32_t lines_ = 0;
  Batch open_;
  std::deque<Batch> published_;
  std::size_t taken_ = 0;  // of the first published batch
  std::vector<std::vector<Event>> spare_;
};

}  // namespace evidence
