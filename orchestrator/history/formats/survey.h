// SPDX-License-Identifier: Apache-2.0
// Chooses the model of a history by the functions that its operations call.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/linearizability/model.h"

namespace linearizability {

struct Survey {
  std::vector<std::string> functions;  // distinct
  // get and put belong to a store of texts, where an absent key holds the empty text.
  bool texts = false;
  bool lists = false;  // reads return lists, or adds have texts: a set, not a counter
  // The simplest model with all functions, or nothing.
  std::optional<Model> model;
  // If there is no model: which data type the functions belong to, and the line of the first such
  // operation.
  std::string reason;
  std::uint32_t line = 0;

  bool fits(Model other) const;
};

// Covers the events before the first error.
Survey survey(std::string_view text);

}  // namespace linearizability
