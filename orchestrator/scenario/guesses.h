// SPDX-License-Identifier: Apache-2.0
// What to write in place of a key that a map lacks. Each result continues an error message.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/scenario/form.h"

namespace scenario {

// For a key whose purpose the language serves in another way; empty for any other key.
std::string advice_on_key(std::string_view map, const std::string& key);

// That advice, or else the key that was meant, the place where it belongs, or all `known` keys.
std::string hint_on_key(std::string_view map, const std::string& key,
                        const std::vector<std::string_view>& known);

// For a text such as "kill leader" in the place of a step; empty for other maps.
std::string hint_on_bare_step(std::string_view map, const std::string& text);

// The values that this key has in the examples. "fault: kill" gives the steps with that fault.
const std::vector<YamlNode>& examples_for(const std::string& key);

// Continues the error about an entry that `value` has refused: "; for example, tags: [disk]".
// Empty unless the entry has the wrong shape. `value` reads the candidates, so that only a valid
// one is shown; this overwrites its field.
std::string hint_on_shape(const YamlNode& entry, const Value& value, const Reading& reading);

// Whether the key may be right in a map that lacks one of the alternatives in `group`.
bool may_accompany(std::string_view group, std::string_view map, std::string_view key);

}  // namespace scenario
