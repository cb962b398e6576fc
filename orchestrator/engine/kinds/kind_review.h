// SPDX-License-Identifier: Apache-2.0
// What the reader of a kind file cannot tell: whether the files that it names are there and fit.
#pragma once

#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace engine {

// Compiles its .proto files, and makes each request of its client. It runs nothing of the kind.
scenario::Errors mistakes_in_schemas(const scenario::NodeKind& kind);

// Only warnings, since a build or a setup may still make such a file.
scenario::Errors absent_files_of(const scenario::NodeKind& kind);

}  // namespace engine
