// SPDX-License-Identifier: Apache-2.0
// Tells the call that sends a snapshot, and its fields, by where the appends resume after it.
//
//   a follower has the entries up to 3, and restarts
//   it gets   Ship   {t: 1, a: 40, b: 1, version: 1}
//   it gets   an append after index 40 of term 1, and then later ones
//
// So Ship is the snapshot, and `a` may be its index. A second transfer, with another index and
// term, shows that, and that its term is `b` and not `version`.
#pragma once

#include "node/wire/rpc/mapping/validation.h"

namespace node::rpc {

struct SnapshotTransfer {
  Call request;               // its last chunk
  std::optional<Call> reply;  // unless the mapping has that call
  Call next_append;
  std::uint64_t index = 0;  // of the entry before that append
  std::uint64_t term = 0;
  bool fits_its_names = false;  // the mapper reads it so without help
};

// The first in the calls of any node. `spec.mapping` has passed its validation.
std::optional<SnapshotTransfer> transfer_in(const RpcSpec& spec,
                                            const std::vector<ObservedCall>& calls);

// The rules for the snapshot and its reply. Empty unless exactly one field fits each role.
RpcSpec::Mapping snapshot_rules(const RpcSpec::Mapping& known, const SnapshotTransfer& first,
                                const SnapshotTransfer& second);

}  // namespace node::rpc
