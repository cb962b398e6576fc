// SPDX-License-Identifier: Apache-2.0
// How far a suite has come, for the last line of the live table. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "orchestrator/engine/suite/suite_report.h"

namespace engine {

class SuiteProgress {
 public:
  using Seconds = std::chrono::duration<double>;  // times count from the start of the suite

  // `total` is 0 if the runs have no end. Costs are those of expected_cost().
  SuiteProgress(std::uint64_t total, double total_cost) : total_(total), cost_left_(total_cost) {}

  std::uint64_t total() const { return total_; }
  void add_runs(std::uint64_t count, double cost_of_each);
  void on_done(const RunRecord& run, double cost, Seconds now);
  // Cheap runs come first, so it goes by cost and not by count. Nothing before a run has ended.
  std::optional<Seconds> time_left(Seconds now) const;
  // "57 of 100 runs done, 1 failed; about 2 min left"
  std::string text(Seconds now) const;

 private:
  std::uint64_t total_;
  std::uint64_t done_ = 0;
  std::uint64_t failed_ = 0;
  double cost_left_;
  double cost_done_ = 0;
  Seconds last_done_{};
};

}  // namespace engine
