// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/combined.h"

#include <algorithm>
#include <chrono>
#include <variant>

#include "raft/assert.h"

namespace run {
namespace {

// So a new type of fault is refused before it could cancel another one.
template <class Fault>
std::optional<Fault> sum_of(const Fault& one, const Fault& other) {
  return one == other ? std::optional(one) : std::nullopt;
}

// The product of two rates could leave the drift that a lease allows, although neither fault does.
std::optional<node::SetClock> sum_of(const node::SetClock& one, const node::SetClock& other) {
  const bool has_rate = one.rate != squall::Rate{};
  const bool rates_differ = one.rate != other.rate || one.drift != other.drift;
  if (has_rate && other.rate != squall::Rate{} && rates_differ) return std::nullopt;
  node::SetClock sum = has_rate ? one : other;
  sum.jump = one.jump + other.jump;
  sum.skew = one.skew + other.skew;
  return sum;
}

// As with nested cgroups, the lower limit counts.
std::optional<node::SlowDown> sum_of(const node::SlowDown& one, const node::SlowDown& other) {
  return node::SlowDown{one.per_event + other.per_event,
                        std::min(one.cpu_percent, other.cpu_percent)};
}

// A disk has one latency. Faults on different calls or files would need two.
std::optional<node::SlowDisk> sum_of(const node::SlowDisk& one, const node::SlowDisk& other) {
  if (one.calls != other.calls || one.file != other.file) return std::nullopt;
  if (one.hangs() || other.hangs()) return one.hangs() ? one : other;
  node::SlowDisk sum = one;
  sum.latency += other.latency;
  sum.jitter += other.jitter;
  return sum;
}

// Each `nth` counts from the start of its own fault.
std::optional<node::FailingDisk> sum_of(const node::FailingDisk& one,
                                        const node::FailingDisk& other) {
  return one == other && one.nth == 0 ? std::optional(one) : std::nullopt;
}

}  // namespace

std::optional<node::MachineFault> combined(const node::MachineFault& one,
                                           const node::MachineFault& other) {
  RAFT_ASSERT(one.index() == other.index());
  return std::visit(
      [&other]<class Fault>(const Fault& first) -> std::optional<node::MachineFault> {
        const std::optional<Fault> sum = sum_of(first, std::get<Fault>(other));
        if (!sum || !squall::check_parameters(*sum)) return std::nullopt;
        return *sum;
      },
      one);
}

}  // namespace run
