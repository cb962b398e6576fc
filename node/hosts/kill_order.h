// SPDX-License-Identifier: Apache-2.0
// A kill ends a server, but its kernel goes on sending what the server has written. So the host of
// a server gets one last step, in which it kills its programs and passes that data to the peers.
#pragma once

#include <csignal>

#include "node/server/server.h"

namespace node {

// Asks squall-node to take that step, and then to raise SIGKILL.
inline constexpr int kKillOrderSignal = SIGUSR1;

// The input of that step. No frame can be taken for it, since none has the id 0.
inline PeerBytes kill_order() {
  return {};
}

inline bool is_kill_order(const Input& input) {
  const auto* bytes = std::get_if<PeerBytes>(&input);
  return bytes != nullptr && bytes->envelope == proxy::Envelope{};
}

}  // namespace node
