// SPDX-License-Identifier: Apache-2.0
// Compiles the .proto files that a kind names.
#pragma once

#include "orchestrator/scenario/kinds/kind.h"
#include "proxy/wire/result.h"

namespace engine {

// The FileDescriptorSet in base64; empty without files.
squall::Result<std::string> schema_of(const std::vector<std::string>& files,
                                      const scenario::NodeKind& kind);

// The .proto files below the kind's folder, as the kind would name them.
std::vector<std::string> proto_files_near(const scenario::NodeKind& kind);

}  // namespace engine
