// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/growing_keys.h"

namespace workloads {

GrowingKeys::GrowingKeys(char prefix, std::size_t active, std::size_t capacity)
    : prefix_(prefix), capacity_(capacity) {
  while (active_.size() < active)
    active_.push_back({++last_number_});
}

std::string GrowingKeys::draw_to_write(raft::Random& random) {
  Active& key = active_[random.below(active_.size())];
  if (key.writes == capacity_) key = {++last_number_};
  ++key.writes;
  written_.insert(key.number);
  return name_of(key.number);
}

std::string GrowingKeys::draw_to_read(raft::Random& random) const {
  if (random.below(10) == 0) return name_of(random.between(1, last_number_));
  return name_of(active_[random.below(active_.size())].number);
}

std::vector<std::string> GrowingKeys::written() const {
  std::vector<std::string> keys;
  keys.reserve(written_.size());
  for (const std::size_t number : written_)
    keys.push_back(name_of(number));
  return keys;
}

}  // namespace workloads
