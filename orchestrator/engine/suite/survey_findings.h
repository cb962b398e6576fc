// SPDX-License-Identifier: Apache-2.0
// What suite.html tells of the survey of a server. Pure.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "orchestrator/survey/surveyed_kind.h"

namespace engine {

nlohmann::json survey_findings(const std::string& kind, const WireSurvey& survey);

}  // namespace engine
