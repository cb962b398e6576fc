// SPDX-License-Identifier: Apache-2.0
// Some stores number the states of a key, and their clients see these versions: etcd returns them
// with every value. Then the order of the mutations is known. Only a mutation whose client got no
// answer has no version, but a read may have seen its value under one.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "orchestrator/linearizability/history.h"
#include "orchestrator/linearizability/model_result.h"

namespace linearizability {

// A client saw that the key held `value` at `version`.
struct Sighting {
  std::uint32_t key = 0;
  std::uint64_t version = 0;
  Value value = kNil;
};

// The log indexes of the operations are versions. Gives each mutation of unknown outcome the
// version at which clients saw its value. Where several mutations may have produced a version, it
// guesses. If the guess is no linearization, or a completed mutation has no version, the key loses
// all its log indexes, so that only its values are judged. Returns these keys.
std::vector<std::uint32_t> attribute_versions(History& history, std::vector<Sighting> sightings);

// Finds an operation with a lower version than one that had returned before its call. Skips keys
// that are deleted, because their versions begin again.
std::optional<Anomaly> falling_version(const History& history);

}  // namespace linearizability
