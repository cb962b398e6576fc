// SPDX-License-Identifier: Apache-2.0
// The end of a soak in a few lines. `--details` prints the tables of soak_text.h instead.
#pragma once

#include "orchestrator/search/campaign/campaign.h"

namespace search {

// What ran, how it recovered and what was never tried, in at most eight lines.
std::string glance_at(const Campaign& campaign, const std::vector<std::string>& notes);

// PASS, FAIL or UNKNOWN, and for a failure the smallest scenario that shows it.
std::string verdict_lines(const Campaign& campaign, int exit_code);

}  // namespace search
