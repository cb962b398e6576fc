// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/machine_faults.h"

namespace node {

std::optional<DiskOrder> disk_order_of(const MachineFault& fault) {
  return std::visit(
      []<class Fault>(const Fault& one) -> std::optional<DiskOrder> {
        if constexpr (Fault::kTraits.touches_disk()) return one;
        return std::nullopt;
      },
      fault);
}

}  // namespace node
