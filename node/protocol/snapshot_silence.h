// SPDX-License-Identifier: Apache-2.0
// A snapshot is installed if appends resume after its index. Its reply does not show that: a server
// that drops the snapshot may answer alike. But some idle servers never show more, and their
// snapshot must count all the same:
//
//   the leader's next heartbeat names no entry    it counts: no reply could tell
//   five heartbeats follow without a rejection    it counts: this server answers only to reject
#pragma once

#include "node/protocol/wire_message.h"

namespace node {

class SnapshotSilence {
 public:
  // Returns whether the snapshot counts without an acknowledgement.
  bool on_heartbeat(const WireMessage& heartbeat) {
    constexpr unsigned kEnoughHeartbeats = 5;
    const bool names_no_entry = heartbeat.log_index.value_or(0) == 0;
    return names_no_entry || ++heartbeats_ >= kEnoughHeartbeats;
  }
  // After a snapshot, and after each rejection.
  void restart() { heartbeats_ = 0; }

 private:
  unsigned heartbeats_ = 0;
};

}  // namespace node
