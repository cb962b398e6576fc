// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/clock_page.h"

#include <algorithm>
#include <cmath>
#include <new>

#include <sys/mman.h>
#include <unistd.h>

#include "orchestrator/supervisor/handle.h"

namespace supervisor {
namespace {

__extension__ using WideInteger = __int128;

}  // namespace

ClockReading true_time() {
  const Nanos mono = std::chrono::steady_clock::now().time_since_epoch();
  return {mono, std::chrono::system_clock::now().time_since_epoch() - mono};
}

ClockPage::ClockPage() : file_(::memfd_create("clock", MFD_CLOEXEC), "memfd_create") {
  checked(::ftruncate(file_.get(), sizeof(ClockData)), "size the page of a clock");
  void* page =
      ::mmap(nullptr, sizeof(ClockData), PROT_READ | PROT_WRITE, MAP_SHARED, file_.get(), 0);
  if (page == MAP_FAILED) checked(-1, "map the page of a clock");
  data_ = new (page) ClockData;
}

ClockPage::~ClockPage() {
  ::munmap(data_, sizeof(ClockData));
}

Nanos ClockPage::shown_at(Nanos true_mono) const {
  const WideInteger passed = WideInteger{true_mono.count() - data_->since} * data_->rate;
  return Nanos(data_->mono + static_cast<std::int64_t>(passed >> ClockData::kRateShift));
}

ClockReading ClockPage::read() const {
  return {data_->rate == 0 ? Nanos(data_->mono) : shown_at(true_time().mono),
          Nanos(data_->wall_offset)};
}

void ClockPage::advance_to(ClockReading time) {
  data_->mono = std::max(data_->mono.load(), time.mono.count());
  data_->wall_offset = time.wall_offset.count();
}

void ClockPage::allow_plain_calls(std::uint64_t count, Nanos until, const PlainSockets& sockets) {
  data_->free_calls.store(static_cast<std::int64_t>(count), std::memory_order_relaxed);
  data_->free_until.store(until.count(), std::memory_order_relaxed);
  data_->plain_sockets = sockets;
}

// The true time is read within the change, so that no reader has seen a later time.
void ClockPage::run(ClockReading from, double rate) {
  ++data_->version;
  const Nanos now = true_time().mono;
  data_->mono = std::max(shown_at(now), from.mono).count();
  data_->since = now.count();
  data_->rate = std::max(std::llround(std::ldexp(rate, ClockData::kRateShift)), 1LL);
  data_->wall_offset = from.wall_offset.count();
  ++data_->version;
}

void ClockPage::reset() {
  ++data_->version;
  data_->mono = data_->since = 0;
  data_->rate = std::int64_t{1} << ClockData::kRateShift;
  data_->wall_offset = true_time().wall_offset.count();
  ++data_->version;
}

Nanos ClockPage::true_time_of(Nanos mono) const {
  const WideInteger to_go = WideInteger{mono.count() - data_->mono} << ClockData::kRateShift;
  const WideInteger at = data_->since + to_go / data_->rate + 1;
  return Nanos(static_cast<std::int64_t>(std::clamp<WideInteger>(at, 0, INT64_MAX / 2)));
}

}  // namespace supervisor
