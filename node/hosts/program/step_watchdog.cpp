// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/step_watchdog.h"

#include <fmt/format.h>

#include "raft/assert.h"

namespace node {
namespace {

constexpr std::string_view kEndlessStep = "the program did not end its step";

}  // namespace

void StepWatchdog::on_poll(const CpuUse& use) {
  if (!time_before_) time_before_ = use.time;
  computed_ = use.time - *time_before_;
  if (!use.is_runnable) slept_ += kPollInterval;
}

bool StepWatchdog::is_over() const {
  return computed_ >= kLimit || slept_ >= kLimit || output_ >= kMaxOutput;
}

std::string StepWatchdog::complaint(const std::string& place) const {
  RAFT_ASSERT(is_over());
  if (slept_ >= kLimit) {
    return fmt::format(
        "{}, and has been blocked for {} s of real time. In a step it must not wait for anything, "
        "and it must flush stdout after step_ok",
        kEndlessStep, kLimit.count());
  }
  const std::string limit = computed_ >= kLimit
                                ? fmt::format("{} s of processor time", kLimit.count())
                                : fmt::format("{} MiB of output", kMaxOutput >> 20);
  return fmt::format(
      "{} within {}. It probably spins{}, and virtual time passes only while a program waits. Run "
      "it on real processes, without --simulate",
      kEndlessStep, limit, place.empty() ? "" : " at " + place);
}

}  // namespace node
