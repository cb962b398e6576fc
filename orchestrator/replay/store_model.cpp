// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/store_model.h"

#include <algorithm>
#include <iterator>

namespace replay {

void ValueDigest::append(std::string_view more) {
  size += more.size();
  for (const char c : more)
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
}

StoreModel::Answer StoreModel::execute(raft::Index index, const ClientCommand& command) {
  Held& held = values_[command.key];
  switch (command.op) {
    case node::OpKind::get:
      return {held.value, held.digest, false};
    case node::OpKind::put:
      write(held, index, command.value);
      return {};
    case node::OpKind::append:
      held.value += command.value;
      held.digest.append(command.value);
      add_version(held, index);
      return {};
    case node::OpKind::cas: {
      if (held.value != command.expected) return {held.value, held.digest, false};
      const Answer answer{command.expected, held.digest, true};
      write(held, index, command.value);
      return answer;
    }
    default:  // the store has only registers
      return {};
  }
}

void StoreModel::write(Held& held, raft::Index index, const std::string& value) {
  held.value = value;
  held.digest = ValueDigest(held.value);
  add_version(held, index);
}

// When the list is full, removes the versions that were replaced before first_index_.
void StoreModel::add_version(Held& held, raft::Index index) {
  auto& versions = held.versions;
  if (versions.size() == versions.capacity()) {
    const auto needed =
        std::partition_point(versions.begin(), versions.end(),
                             [&](const auto& version) { return version.first <= first_index_; });
    if (needed != versions.begin()) versions.erase(versions.begin(), std::prev(needed));
  }
  versions.emplace_back(index, held.digest);
}

ValueDigest StoreModel::value_at(const std::string& key, raft::Index index) const {
  const auto held = values_.find(key);
  if (held == values_.end()) return {};
  const auto& versions = held->second.versions;
  const auto after =
      std::partition_point(versions.begin(), versions.end(),
                           [&](const auto& version) { return version.first <= index; });
  return after == versions.begin() ? ValueDigest() : std::prev(after)->second;
}

}  // namespace replay
