// SPDX-License-Identifier: Apache-2.0
// Keys under `client` and `wire` that are valid, but have no effect beside the others. They are
// warnings, because such a file has worked in a release.
#pragma once

#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/scenario.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace engine {

scenario::Errors ignored_keys_of(const scenario::NodeKind& kind);
// Those of its kinds, each once.
scenario::Errors ignored_keys_of(const scenario::Scenario& scenario);

}  // namespace engine
