// SPDX-License-Identifier: Apache-2.0
// Decides when a seed of a soak is slow, and when it is aborted. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "raft/types.h"

namespace search {

enum class SeedStatus : std::uint8_t {
  in_time,
  slow,     // it is named, and later results do not wait for it
  overdue,  // it is aborted
};

struct RunningSeed {
  raft::Duration age{};
  raft::Duration expected{};  // the time that its scenario takes on processes
  bool is_simulated = true;
};

class SeedTimeouts {
 public:
  // `grace` is that of --grace, which holds for every seed. Without it, a seed whose scenario or
  // kind is known to need long gets that time, so that a short --for still judges something.
  explicit SeedTimeouts(std::optional<raft::Duration> grace) : grace_(grace) {}

  void on_finished(raft::Duration took);
  // `overtime` has passed since the end of --for; nullopt before that, and without a limit.
  SeedStatus status_of(const RunningSeed& seed, std::optional<raft::Duration> overtime) const;

 private:
  std::optional<raft::Duration> grace_;
  raft::Duration total_{};
  std::int64_t finished_ = 0;
};

}  // namespace search
