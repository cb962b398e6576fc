// SPDX-License-Identifier: Apache-2.0
// Random reports of etcd's robustness tests, from a store that shares no code with the checker.
#pragma once

#include <cstdint>
#include <string>

namespace linearizability {

enum class EtcdLie : std::uint8_t {
  none,
  value,
  old_value,  // of a read of an earlier revision
  modified,
  version,
  count,
  lost_key,
  refusal,
  success,
  deletion,
  stale_revision,
};

struct RandomEtcdReport {
  std::string text;
  bool lies = false;  // one answer has the lie, and no order explains it
};

// An even seed gives the layout of 2023, an odd one the current layout.
RandomEtcdReport random_etcd_report(std::uint64_t seed, int requests, EtcdLie lie);

}  // namespace linearizability
