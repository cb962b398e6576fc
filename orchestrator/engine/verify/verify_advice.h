// SPDX-License-Identifier: Apache-2.0
// Says what to change after a step of `kinds --verify` has failed: the kind, or the server.
#pragma once

#include <optional>
#include <string>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/verify/recorder.h"
#include "orchestrator/engine/verify/verify_steps.h"
#include "orchestrator/survey/surveyed_kind.h"

namespace engine {

// The reply to a write that a read has returned in the survey, as a condition.
std::optional<std::string> confirmed_write_of(const WireSurvey* survey);
// The reply for a missing key, if the kind does not state it, and it can also mean a failure.
std::optional<std::string> ambiguous_missing_of(const scenario::NodeKind& kind,
                                                const WireSurvey* survey);
// Empty if the kind file or the driver may be to blame.
std::string fault_of_server(const scenario::NodeKind& kind, const FinishedRun& run);
std::string advice_for(const VerifyStep& verify_step, const scenario::Scenario& scenario,
                       const FinishedRun& run, const Recorder& recorder, const WireSurvey* survey);

}  // namespace engine
