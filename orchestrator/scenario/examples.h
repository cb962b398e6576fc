// SPDX-License-Identifier: Apache-2.0
// Valid examples for error messages. Most come from the pages of the reference.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/scenario/form.h"

namespace scenario {

// The values that this key has in the examples. "fault: kill" gives the steps with that fault.
const std::vector<YamlNode>& examples_for(const std::string& key);

// Continues the error about an entry that `value` has refused: "; for example, tags: [disk]".
// Empty unless the entry has the wrong shape. `value` reads the candidates, so that only a valid
// one is shown; this overwrites its field.
std::string hint_on_shape(const YamlNode& entry, const Value& value, const Reading& reading);

}  // namespace scenario
