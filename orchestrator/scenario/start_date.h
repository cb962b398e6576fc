// SPDX-License-Identifier: Apache-2.0
// The key `start_date` of scenarios and kinds: what the wall clocks show when a simulation begins.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "orchestrator/scenario/form.h"

namespace scenario {

inline constexpr std::string_view kStartNow = "now";

// The time since 1970 of "2026-03-01" or "2026-03-01T12:00:00Z". Nothing for any other text.
std::optional<Duration> parse_date(std::string_view text);
// With its time of day, to the second.
std::string date_text(Duration since_1970);

// A date or `now`.
Value start_date_value(std::string& field);

// The scenario's own, or else that of the first kind that has one. Empty if there is none.
std::string start_date_of(const Scenario& scenario);
// The time since 1970 at virtual time 0. Precondition: `now` has been replaced by a date.
Duration wall_origin_of(const Scenario& scenario);

}  // namespace scenario
