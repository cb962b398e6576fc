// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/catalog/check_traits.h"

namespace checks {

const std::vector<std::string>& check_names() {
  static const std::vector<std::string> all = [] {
    std::vector<std::string> names;
    for (const CheckTraits& check : kCheckTraits)
      if (check.runs == CheckTraits::if_chosen) names.emplace_back(check.name);
    return names;
  }();
  return all;
}

std::vector<std::string> checks_about(unsigned subjects) {
  std::vector<std::string> names = check_names();
  std::erase_if(names, [subjects](const std::string& name) { return !is_about(name, subjects); });
  return names;
}

bool has_check_about(const std::vector<std::string>& chosen, unsigned subjects) {
  return chosen.empty() || std::ranges::any_of(chosen, [subjects](const std::string& name) {
           return is_about(name, subjects);
         });
}

}  // namespace checks
