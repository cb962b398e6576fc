// SPDX-License-Identifier: Apache-2.0
// Reads steps that arrive while their scenario runs, each in the light of those before it.
#pragma once

#include <string_view>
#include <vector>

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/wire/result.h"

namespace scenario {

class StepReader {
 public:
  explicit StepReader(Scenario running);

  // `text` is one step or a list of them. It may give the id of an earlier step to a new one, since
  // tests repeat themselves. An error changes nothing.
  squall::Result<std::vector<Step>> read(std::string_view text);

 private:
  std::vector<Step> in_real_time(std::vector<Step> steps, const YamlNode& given,
                                 Reading before) const;

  Scenario bare_;  // without its steps
  Reading reading_;
};

}  // namespace scenario
