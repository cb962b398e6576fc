// SPDX-License-Identifier: Apache-2.0
// A node kind is the implementation under test, as its YAML file describes it.
// docs/reference/kinds.md explains the keys.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "node/protocol/way_in.h"
#include "orchestrator/scenario/kinds/kind_types.h"
#include "proxy/wire/outlined.h"

namespace scenario {

using KindType = proxy::Outlined<std::variant<NativeKind, LibraryKind, ProgramKind, ServerKind>>;

// The type of the kinds that speak this, with its defaults.
KindType type_for(const node::WayIn& speaks);

struct NodeKind {
  using Words = std::vector<std::string>;

  std::string source{};  // as a scenario names it: a shipped kind's name, or an absolute path
  std::string file{};    // an absolute path
  std::string folder{};  // of its file
  std::string name{};
  std::string description{};
  node::WayIn speaks{};
  KindType type{};
  Words command{};  // with placeholders; a library has none
  Words packages{};
  std::string messages{};
  Words settings{};
  Words ignores{};
  Words operations{};
  Words serves{};
  Words evidence{};
  bool sessions = false;
  bool persists = true;                          // false: a restarted node has forgotten everything
  std::optional<unsigned> time_scale{};          // see time_scale.h
  std::string start_date{};                      // see start_date.h
  std::map<std::string, std::string> caveats{};  // by fault: documented behaviour under it

  // For a kind of another type these return the defaults, such as no actions and every promise.
  // So code that only reads need not ask for the type.
  const LibraryKind& library() const;
  const ProgramKind& program() const;
  const ServerKind& server() const;
  const ProcessTraits& process() const;

  // Throws std::bad_variant_access for a kind of another type.
  ServerKind& as_server();

  // Whether squall's own key-value store runs on top of the kind's log.
  bool has_store() const { return speaks.has_store; }
  bool has_wire() const { return server().spec.wire.port.is_set(); }
  // A server without a driver cannot serve squall's own clients.
  bool takes_requests() const { return !speaks.has_driver || !server().spec.driver.empty(); }
  bool has_clerks() const { return !program().clerks.empty(); }
  // Whether another binary, flags and variables may follow the colon after its name.
  bool can_be_varied() const { return std::holds_alternative<ServerKind>(type); }
  // Whether a host starts the implementation as processes beside itself.
  bool has_own_processes() const { return speaks.is_program() || speaks.is_binary(); }

  bool operator==(const NodeKind& other) const;
};

}  // namespace scenario
