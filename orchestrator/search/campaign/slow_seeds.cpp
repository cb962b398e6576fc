// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/slow_seeds.h"

#include <algorithm>
#include <chrono>

namespace search {
namespace {

constexpr raft::Duration kDefaultGrace = std::chrono::seconds(30);
constexpr raft::Duration kNeverSlowWithin = std::chrono::seconds(10);
constexpr int kSlowTimesMean = 3;
constexpr int kSlowTimesExpected = 2;

}  // namespace

void SeedTimeouts::on_finished(raft::Duration took) {
  total_ += took;
  ++finished_;
}

SeedStatus SeedTimeouts::status_of(const RunningSeed& seed,
                                   std::optional<raft::Duration> overtime) const {
  const raft::Duration by_others = kSlowTimesMean * total_ / std::max<std::int64_t>(finished_, 1);
  const raft::Duration by_scenario = kSlowTimesExpected * seed.expected;
  const bool has_had_its_time = grace_ || seed.age >= std::max(by_others, by_scenario);
  if (overtime && *overtime >= grace_.value_or(kDefaultGrace) && has_had_its_time)
    return SeedStatus::overdue;
  const raft::Duration least = std::min(grace_.value_or(kNeverSlowWithin), kNeverSlowWithin);
  const raft::Duration usual =
      std::max({least, by_others, seed.is_simulated ? raft::Duration{} : by_scenario});
  return seed.age >= usual ? SeedStatus::slow : SeedStatus::in_time;
}

}  // namespace search
