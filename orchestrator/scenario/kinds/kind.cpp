// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/kind.h"

namespace scenario {

namespace {

template <class Type>
const Type& fields_or_defaults(const KindType& type) {
  static const Type kDefaults;
  const Type* own = std::get_if<Type>(&type);
  return own != nullptr ? *own : kDefaults;
}

}  // namespace

KindType type_for(const node::WayIn& speaks) {
  switch (speaks.host) {
    case node::HostType::library:
      return LibraryKind{};
    case node::HostType::program:
      return ProgramKind{};
    case node::HostType::server:
      return ServerKind{};
    case node::HostType::none:
      break;
  }
  return NativeKind{};
}

const LibraryKind& NodeKind::library() const {
  return fields_or_defaults<LibraryKind>(type);
}

const ProgramKind& NodeKind::program() const {
  return fields_or_defaults<ProgramKind>(type);
}

const ServerKind& NodeKind::server() const {
  return fields_or_defaults<ServerKind>(type);
}

const ProcessTraits& NodeKind::process() const {
  return std::holds_alternative<ServerKind>(type) ? server().process : program().process;
}

ServerKind& NodeKind::as_server() {
  return std::get<ServerKind>(type);
}

bool NodeKind::operator==(const NodeKind& other) const = default;

}  // namespace scenario
