// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/amounts.h"

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace checks {

std::string text_of(const Amount& amount) {
  return fmt::format("{} of {} {}{}{}", evidence::grouped(amount.count),
                     evidence::grouped(amount.of), amount.what, amount.detail.empty() ? "" : ", ",
                     amount.detail);
}

}  // namespace checks
