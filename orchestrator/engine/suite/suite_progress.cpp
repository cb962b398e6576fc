// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/suite_progress.h"

#include <algorithm>

#include <fmt/format.h>

namespace engine {

void SuiteProgress::add_runs(std::uint64_t count, double cost_of_each) {
  if (total_ > 0) total_ += count;
  cost_left_ += static_cast<double>(count) * cost_of_each;
}

void SuiteProgress::on_done(const RunRecord& run, double cost, Seconds now) {
  ++done_;
  failed_ += run.is_new_failure() ? 1U : 0U;
  cost_done_ += cost;
  cost_left_ -= cost;
  last_done_ = now;
}

std::optional<SuiteProgress::Seconds> SuiteProgress::time_left(Seconds now) const {
  if (total_ == 0 || cost_done_ <= 0) return std::nullopt;
  return std::max(last_done_ * (cost_left_ / cost_done_) - (now - last_done_), Seconds(1));
}

std::string SuiteProgress::text(Seconds now) const {
  constexpr Seconds kMostSeconds{100};
  std::string text = total_ == 0 ? fmt::format("{} done", done_)
                                 : fmt::format("{} of {} runs done", done_, total_);
  if (failed_ > 0) text += fmt::format(", {} failed", failed_);
  const std::optional<Seconds> left = time_left(now);
  if (!left) return text;
  return *left < kMostSeconds ? fmt::format("{}; about {:.0f} s left", text, left->count())
                              : fmt::format("{}; about {:.0f} min left", text, left->count() / 60);
}

}  // namespace engine
