// SPDX-License-Identifier: Apache-2.0
// How long a soak with a length keeps a node down. A grammar restarts nodes within a few election
// timeouts, which finds races. Real restarts take up to a minute, and may need a snapshot.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "orchestrator/search/grammar/tree.h"

namespace search {

struct DowntimeRange {
  Duration min{};
  Duration max{};
};

enum class Downtime : std::uint8_t {
  medium,
  lengthy,
  past_snapshot,  // set_downtimes() removes it if the run has no room for it
};

// These end some nodes, and leave it to the scenario when they start again.
inline constexpr std::array kFaultsWithDowntime{"kill", "terminate", "power_loss"};
bool has_downtime(std::string_view fault);
// Marks the steps of a paced motif with such a fault for set_downtimes().
void ask_for_downtime(Tree& steps, Downtime downtime);

// Gives the marked motifs their times. Call it after set_loop_length(), with the same arguments.
// `range` replaces the times that `Downtime` stands for.
void set_downtimes(scenario::Scenario& scenario, Duration length, std::optional<Duration> interval,
                   std::optional<DowntimeRange> range);

}  // namespace search
