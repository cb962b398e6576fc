// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/check_names.h"

namespace scenario {

const std::vector<std::string>& check_names() {
  static const std::vector<std::string> all(std::begin(kCheckNames), std::end(kCheckNames));
  return all;
}

}  // namespace scenario
