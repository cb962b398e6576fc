// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/optional_kind.h"

#include <utility>

#include "orchestrator/scenario/kinds/kind.h"

namespace scenario {

OptionalKind& OptionalKind::operator=(NodeKind kind) {
  kind_ = std::make_shared<const NodeKind>(std::move(kind));
  return *this;
}

bool OptionalKind::operator==(const OptionalKind& other) const {
  return kind_ == other.kind_ || (kind_ && other.kind_ && *kind_ == *other.kind_);
}

}  // namespace scenario
