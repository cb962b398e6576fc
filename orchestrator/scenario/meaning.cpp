// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/meaning.h"

#include <set>
#include <utility>

#include "node/protocol/node_faults.h"
#include "orchestrator/scenario/language.h"

namespace scenario {

std::vector<std::string_view> fault_names() {
  std::vector names{SwizzleFault::kName, node::ConnectionReset::kName};
  names.append_range(squall::names_among(proxy::Fault()));
  names.append_range(squall::names_among(node::MachineFault()));
  for (const node::ProcessFault& row : node::kProcessFaults)
    names.push_back(row.name);
  return names;
}

std::optional<squall::FaultTraits> traits_of_fault(std::string_view name) {
  if (name == SwizzleFault::kName) return SwizzleFault::kTraits;
  const auto of_network = squall::traits_among(proxy::Fault(), name);
  return of_network ? of_network : node::traits_of_node_fault(name);
}

bool has_role(std::string_view key, squall::KeyRole role) {
  static const Listing kListing = all_words();
  static const auto kRoles = [] {
    std::set<std::pair<std::string_view, squall::KeyRole>> roles;
    for (const Word& word : kListing.words)
      roles.emplace(word.key, word.role);
    return roles;
  }();
  return kRoles.contains({key, role});
}

bool is_amount_key(std::string_view key) {
  return has_role(key, squall::KeyRole::amount) || has_role(key, squall::KeyRole::pressure);
}

bool is_aim_key(std::string_view key) {
  return has_role(key, squall::KeyRole::aim) || has_role(key, squall::KeyRole::target);
}

}  // namespace scenario
