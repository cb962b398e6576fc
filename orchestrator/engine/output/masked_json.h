// SPDX-License-Identifier: Apache-2.0
// Masks the secrets in JSON value by value, so that it stays valid and keeps its meaning.
#pragma once

#include <string>
#include <string_view>

#include "orchestrator/text/secrets.h"

namespace engine {

// `json` is any number of whole values. Numbers, paths, and squall's own names of fields, events,
// rules and verdicts stay as they are.
std::string masked_json(std::string_view json, const report::Secrets& secrets);

}  // namespace engine
