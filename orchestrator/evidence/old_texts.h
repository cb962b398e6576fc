// SPDX-License-Identifier: Apache-2.0
// Migrations. Earlier releases recorded these facts only in sentences. Their wording is frozen
// here, so that the current one can change.
#pragma once

#include <string_view>

#include "node/output/line_facts.h"

namespace evidence {

// Up to d921395, a `printed` line has no field `facts`.
node::LineFacts facts_in_old_run(std::string_view text);

// Up to d921395, `printed` and `sent` lines have no field `fills_log`.
bool ends_transcript_in_old_run(std::string_view text);

// Up to d921395, a `node_exited` line has no field `livelock`.
bool is_livelock_in_old_run(std::string_view reason);

// Up to 7542ff7, a `step` line has no field `moves_leader`.
bool moves_leader_in_old_run(std::string_view step);

}  // namespace evidence
