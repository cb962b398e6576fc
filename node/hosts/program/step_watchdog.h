// SPDX-License-Identifier: Apache-2.0
// Times out a step of a program in lockstep. Time spent waiting for a CPU does not count, so a busy
// machine causes no timeout.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "node/process/cpu_use.h"

namespace node {

class StepWatchdog {
 public:
  static constexpr std::chrono::seconds kLimit{10};
  static constexpr std::chrono::milliseconds kPollInterval{100};
  static constexpr std::size_t kMaxOutput = 256 << 20;

  // Call it at most once per kPollInterval. It counts polls and not wall time, which also runs
  // while squall is stopped.
  void on_poll(const CpuUse& use);
  void on_output(std::size_t bytes) { output_ += bytes; }

  bool is_over() const;
  // The error that ends the run. `place` is where the program was, or empty.
  std::string complaint(const std::string& place) const;

 private:
  std::optional<std::chrono::milliseconds> time_before_;  // at the first poll
  std::chrono::milliseconds computed_{};
  std::chrono::milliseconds slept_{};
  std::size_t output_ = 0;
};

// A program does not end its step, so virtual time cannot pass. Further runs would do the same.
class EndlessStep : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace node
