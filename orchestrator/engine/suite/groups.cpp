// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/groups.h"

#include <algorithm>

namespace engine {

Group& add_to_groups(std::vector<Group>& groups, const Group& more) {
  const auto group = std::find_if(groups.begin(), groups.end(), [&](const Group& old) {
    return old.verdict == more.verdict && old.signature == more.signature &&
           old.is_known == more.is_known;
  });
  if (group == groups.end()) return groups.emplace_back(more);
  group->count += more.count;
  group->counted_elsewhere += more.counted_elsewhere;
  group->seeds.insert(group->seeds.end(), more.seeds.begin(), more.seeds.end());
  std::sort(group->seeds.begin(), group->seeds.end());
  group->seeds.resize(std::min(group->seeds.size(), Group::kSeeds));
  std::erase_if(group->faults,
                [&](const auto& fault) { return std::ranges::count(more.faults, fault) == 0; });
  std::erase_if(group->options,
                [&](const auto& option) { return std::ranges::count(more.options, option) == 0; });
  for (const checks::BrokenRule& rule : more.broken) {
    if (std::ranges::count(group->broken, rule) == 0) group->broken.push_back(rule);
  }
  return *group;
}

}  // namespace engine
