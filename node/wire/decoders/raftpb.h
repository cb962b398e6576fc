// SPDX-License-Identifier: Apache-2.0
// The protobuf messages of etcd's Raft library (raftpb/raft.proto). The functions throw
// Undecodable.
#pragma once

#include "node/wire/decoders/decoder.h"

namespace node::decoders::raftpb {

// Nothing for a message that Figure 2 has no rule for, such as a forwarded proposal.
std::optional<WireMessage> read_message(std::string_view bytes, const NodeLayout& layout = {});
WireEntry read_entry(std::string_view bytes, const NodeLayout& layout = {});

}  // namespace node::decoders::raftpb
