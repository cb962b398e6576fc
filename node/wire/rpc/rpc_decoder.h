// SPDX-License-Identifier: Apache-2.0
// The decoder for a Raft on a common RPC layer, put together from three independent parts:
//   framings/   bytes to the bodies of calls and replies
//   encodings/  a body to a tree of named fields
//   mapping/    a call, with its request if it is a reply, to a Raft message
#pragma once

#include "node/wire/decoders/decoder.h"

namespace node::rpc {

// `spec` is the result of a survey (survey.h), and must outlive the factory.
decoders::Factory rpc_decoders(const RpcSpec& spec);

}  // namespace node::rpc
