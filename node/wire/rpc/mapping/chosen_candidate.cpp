// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/chosen_candidate.h"

#include <algorithm>
#include <set>

#include "node/wire/rpc/mapping/field_names.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

// The values of this field of the requests, if each winner got its own back. Otherwise none.
std::set<std::string> ids_returned(const std::vector<WonElection>& won, std::string_view path) {
  std::set<std::string> ids;
  for (const WonElection& one : won) {
    const std::string id = id_at(*one.request, path);
    if (!std::ranges::contains(one.answers, id)) return {};
    ids.insert(id);
  }
  return ids;
}

}  // namespace

std::optional<std::string> candidate_path(const std::vector<WonElection>& won,
                                          std::string_view path, std::string_view term) {
  if (won.empty()) return std::nullopt;
  const auto all_winners_got = [&won](const std::string& answer) {
    return answer != "0" && std::ranges::all_of(won, [&answer](const WonElection& one) {
             return std::ranges::contains(one.answers, answer);
           });
  };
  const bool has_constant_yes = std::ranges::any_of(won.front().answers, all_winners_got);
  std::vector<std::string> paths;
  for (const WonElection& one : won) {
    RAFT_ASSERT(one.request != nullptr && !one.answers.empty());
    if (const NamedValue named = candidate_in(*one.request); named.value != nullptr)
      paths.insert(paths.begin(), named.path);
    for (const NamedValue& field : fields_of(*one.request))
      if (field.path != term && !raft_name_of(field.path)) paths.push_back(field.path);
  }
  for (const std::string& asked_by : paths) {
    const std::set<std::string> ids = ids_returned(won, asked_by);
    const bool may_be_bits = all_winners_got("1") && std::ranges::all_of(ids, [](const auto& id) {
                               return id == "0" || id == "1";
                             });
    // If one node has won each time, its id may be a code for yes by chance.
    const std::size_t fewest_ids = names_the_chosen(path) ? 1 : 2;
    if (ids.size() >= fewest_ids && !may_be_bits) return asked_by;
  }
  if (names_the_chosen(path) && !has_constant_yes) return "";
  return std::nullopt;
}

std::string id_at(const Tree& body, std::string_view path) {
  const Tree* field = body.find(path);
  return field != nullptr ? field->shown() : "0";
}

NamedValue candidate_in(const Tree& request) {
  const std::vector<NamedValue> fields = fields_of(request);
  for (const std::string_view start : {"cand", "from", "src", "source", "sender", "node", "id"}) {
    const auto found = std::ranges::find_if(fields, [start](const NamedValue& one) {
      return letters_of(leaf_of(one.path)).starts_with(start) && !raft_name_of(one.path);
    });
    if (found != fields.end()) return *found;
  }
  return {{}, nullptr};
}

}  // namespace node::rpc
