// SPDX-License-Identifier: Apache-2.0
// The clocks of one node, in a page of memory that its processes share with the supervisor. The
// code of cpu::vdso_code() reads it.
#pragma once

#include <atomic>
#include <bitset>
#include <cstddef>
#include <cstdint>

#include "orchestrator/supervisor/time/wait_queue.h"
#include "proxy/edge/descriptor.h"

namespace supervisor {

enum class ClockUse : std::uint8_t { real_time, virtual_time };

// The descriptors of a process that are known to be non-blocking stream sockets. A read, write or
// writev on one is a plain call: it needs nothing of the supervisor, and takes a fixed time.
using PlainSockets = std::bitset<256>;
inline constexpr Nanos kPlainCallCost{5000};

// Nanoseconds. In real time the clock shows mono + (true time - since) * rate / 2^20. In virtual
// time it shows `mono`, and each reading adds a little, so that a busy-wait on it ends.
struct ClockData {
  static constexpr unsigned kRateShift = 20;

  std::atomic<std::int64_t> version{};  // seqlock: odd during a change
  std::atomic<std::int64_t> rate{};     // 0: virtual time
  std::atomic<std::int64_t> mono{};
  std::atomic<std::int64_t> wall_offset{};
  std::atomic<std::int64_t> since{};
  std::atomic<std::int64_t> end_of_turn{};  // a later reading yields to the scheduler
  std::atomic<std::int64_t> per_reading{};
  // In virtual time, Go's runtime makes so many plain calls without a trap, until this time.
  std::atomic<std::int64_t> free_calls{};
  std::atomic<std::int64_t> free_until{};
  PlainSockets plain_sockets{};
};
// The assembly of each processor relies on these.
static_assert(offsetof(ClockData, rate) == 8 && offsetof(ClockData, mono) == 16 &&
              offsetof(ClockData, wall_offset) == 24 && offsetof(ClockData, since) == 32 &&
              offsetof(ClockData, end_of_turn) == 40 && offsetof(ClockData, per_reading) == 48 &&
              ClockData::kRateShift == 20);

// Of the machine.
ClockReading true_time();

class ClockPage {
 public:
  // It begins in virtual time, at 0. Throws std::system_error.
  ClockPage();
  ~ClockPage();
  ClockPage(const ClockPage&) = delete;

  int descriptor() const { return file_.get(); }
  ClockReading read() const;

  // Virtual time. The monotonic clock never goes back.
  void advance_to(ClockReading time);
  void advance_by(Nanos time) { data_->mono += time.count(); }
  void end_turn_at(Nanos mono) { data_->end_of_turn = mono.count(); }
  void add_per_reading(Nanos time) { data_->per_reading = time.count(); }
  void allow_plain_calls(std::uint64_t count, Nanos until, const PlainSockets& sockets);
  // Withdraws them, and returns how many are left.
  std::uint64_t take_plain_calls() {
    return static_cast<std::uint64_t>(data_->free_calls.exchange(0));
  }

  // Real time: from now on the clock runs at this rate, from `from` if that is ahead of it.
  void run(ClockReading from, double rate);
  // Real time: forgets the past, so that the clock may go back.
  void reset();
  bool has_true_rate() const { return data_->rate == std::int64_t{1} << ClockData::kRateShift; }
  // Real time: the true time at which the monotonic clock shows this.
  Nanos true_time_of(Nanos mono) const;

 private:
  Nanos shown_at(Nanos true_mono) const;

  proxy::Descriptor file_;
  ClockData* data_ = nullptr;
};

}  // namespace supervisor
