// SPDX-License-Identifier: Apache-2.0
// What the words of the language mean, for code that has a scenario as a tree of texts. The answers
// come from the faults' traits and from the functions that describe the maps.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "proxy/wire/parameters.h"

namespace scenario {

std::vector<std::string_view> fault_names();
// Nothing if no fault has this name.
std::optional<squall::FaultTraits> traits_of_fault(std::string_view name);

// A tree does not say which map a key belongs to. So these ask whether any map has a key of this
// name with the role.
bool has_role(std::string_view key, squall::KeyRole role);
bool is_amount_key(std::string_view key);  // also one of pressure
bool is_aim_key(std::string_view key);     // also a target

}  // namespace scenario
