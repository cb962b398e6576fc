// SPDX-License-Identifier: Apache-2.0
// Keys that replace those of a kind file: from its build, or from one of its `options`.
#pragma once

#include <string>
#include <string_view>

#include "orchestrator/scenario/form.h"

namespace scenario {

// An empty list only removes its key.
void replace_keys(YamlNode& file, const YamlNode& keys);

// Whether the word is NAME=VALUE.
bool is_assignment(std::string_view word);

// Reads the names of the options. Their keys are read as a part of with_options().
Value options_value(NodeKind::Words& names);
// The file with the keys of the options that `assignments` choose. Of several values for one
// variable, the last one counts.
YamlNode with_options(YamlNode file, const NodeKind::Words& assignments);
// Whether the option is the last of the assignments to its variable.
bool is_chosen(const std::string& option, const NodeKind::Words& assignments);

}  // namespace scenario
