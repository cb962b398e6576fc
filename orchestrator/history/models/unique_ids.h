// SPDX-License-Identifier: Apache-2.0
// Unique ids: each completed `generate` returned another value.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "orchestrator/history/formats/events.h"
#include "orchestrator/history/pairing.h"
#include "orchestrator/linearizability/model_result.h"
#include "proxy/wire/result.h"

namespace linearizability {

class UniqueIdsBuilder {
 public:
  squall::Result<void> add(const Event& event);
  // Why the history is too poor to pass even without an anomaly; empty if it is not.
  std::string unjudged() const;
  // Checks the history. The builder is empty afterwards.
  ModelResult judge();

 private:
  ModelResult judgement_;
  Pairing pairing_;
  Names ids_;
  std::vector<std::uint32_t> lines_;  // by id, of its first completion
};

}  // namespace linearizability
