// SPDX-License-Identifier: Apache-2.0
// Finds out from the traffic of a quiet run how a server's peers talk: it tries each framing with
// each encoding, and gives the calls of the best pair to the mapping's validation.
#pragma once

#include "node/wire/rpc/mapping/snapshots.h"
#include "node/wire/rpc/mapping/validation.h"

namespace node::rpc {

// The next bytes of a connection on one port, as one of its ends has seen them.
struct Piece {
  raft::NodeId node;
  std::size_t connection = 0;  // unique among all nodes
  decoders::Link link;
  Side from = kClient;
  std::string bytes{};  // empty: that side has closed
};
using Traffic = std::vector<Piece>;

// Completes what `given` leaves open. The traffic must not be empty.
Validation survey(const RpcSpec& given, const Traffic& traffic);

// The same for a control run (mapping/by_values.h). `first` is the survey of a quiet run, whose
// framing and encoding it keeps.
Validation survey_with_controls(const RpcSpec& given, const Validation& first,
                                const Traffic& traffic);

// The snapshot that a follower has got. `spec` has passed its validation.
std::optional<SnapshotTransfer> survey_snapshot(const RpcSpec& spec, const Traffic& traffic);

// Whether the built-in decoder reads all of the traffic, and finds messages in it.
bool is_spoken(WireSpec::Protocol protocol, const Traffic& traffic);

// The key `wire` for a kind file, without the keys that concern no decoder.
std::string yaml_of(const WireSpec& wire);

}  // namespace node::rpc
