// SPDX-License-Identifier: Apache-2.0
// What the survey of each server and its controls have shown. The verdicts rest on it. Pure.
#pragma once

#include "orchestrator/engine/suite/page/background.h"
#include "orchestrator/engine/suite/page/markup.h"

namespace engine::suite_page {

Section survey_findings(const std::vector<SurveyedServer>& servers);

}  // namespace engine::suite_page
