// SPDX-License-Identifier: Apache-2.0
// `--set NAME=A,B` runs each scenario with each value, and several such lists multiply. Pure.
#pragma once

#include <string>
#include <vector>

#include "proxy/wire/result.h"

namespace engine {

struct Variant {
  std::vector<std::string> overrides;  // all of --set, each with one value
  std::vector<std::string> varied{};   // those of them that differ between the variants
};

// In the order of the values, with the first list as the outermost. Without a list there is one.
squall::Result<std::vector<Variant>> variants_of(const std::vector<std::string>& overrides);

// The overrides that a list of runs shows. The kind has a column, unless it is what varies.
std::vector<std::string> settings_of(const Variant& variant);

}  // namespace engine
