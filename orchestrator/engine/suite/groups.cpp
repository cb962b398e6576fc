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
  group->seeds.append_range(more.seeds);
  std::sort(group->seeds.begin(), group->seeds.end());
  group->seeds.resize(std::min(group->seeds.size(), Group::kSeeds));
  std::erase_if(group->faults,
                [&](const auto& fault) { return !std::ranges::contains(more.faults, fault); });
  std::erase_if(group->options,
                [&](const auto& option) { return !std::ranges::contains(more.options, option); });
  for (const checks::BrokenRule& rule : more.broken) {
    if (!std::ranges::contains(group->broken, rule)) group->broken.push_back(rule);
  }
  return *group;
}

}  // namespace engine
