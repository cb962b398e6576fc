// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/call_field.h"

#include <algorithm>
#include <set>

namespace node::rpc {

std::string call_field_in(const std::vector<ObservedCall>& calls) {
  constexpr std::size_t kMostTypes = 24;
  std::map<std::string, std::set<Family>> families;  // by the field whose unused values name them
  std::set<std::string> numbers;                     // that are parts of names
  for (const ObservedCall& observed : calls) {
    const Call& call = observed.call;
    if (call.is_named_by_request) continue;
    for (const auto& [path, value] : fields_of(call.body)) {
      if (!value->is_scalar() || std::ranges::count(path, '.') > 1) continue;
      const bool is_in_name = (' ' + call.name + ' ').contains(' ' + value->shown() + ' ');
      if (is_in_name && value->integer() && names_a_type(path)) numbers.insert(value->shown());
      if (!value->text.empty() && !names_a_type(path) && family_of(value->text) != Family::none)
        families[path].insert(family_of(value->text));
    }
  }
  const auto names_raft = [](const ObservedCall& one) {
    return std::ranges::any_of(fields_of(one.call.body), [](const NamedValue& field) {
      return names_a_type(field.path) && family_of(field.value->text) != Family::none;
    });
  };
  const bool is_named_by_framing = std::ranges::any_of(calls, [](const ObservedCall& one) {
    return one.call.is_named_by_request && one.call.name.starts_with('/') &&
           family_of(one.call.name) != Family::none;
  });
  if (std::ranges::any_of(calls, names_raft) || is_named_by_framing) return {};
  for (const auto& [path, named] : families) {
    if (named.contains(Family::vote) &&
        (named.contains(Family::append) || named.contains(Family::heartbeat)))
      return path;
  }
  return numbers.size() > kMostTypes ? std::string(kNoCallField) : "";
}

}  // namespace node::rpc
