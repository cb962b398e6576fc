// SPDX-License-Identifier: Apache-2.0
// How far a server has followed its leaders, by its own messages. The finish waits by this measure,
// and the check `convergence` judges by it.
//
//   it acknowledges entry 7                                  holds 7, and gains
//   it acknowledges entry 7 again                            holds 7
//   it rejects an append of a newer leader                   holds nothing: 7 may be a stale entry
//   that leader's appends follow entry 9, then 8, then 7     gains twice: the leader backs up
//   they follow entry 9, then 10, then 11                    no gain
//   it gets a snapshot up to entry 20, and answers it        gains, and holds no more than before
//   it accepts an append after entry 20                      holds 20: see snapshot_silence.h
//   it rejects that append instead                           no snapshot is a gain any more
#pragma once

#include <algorithm>
#include <cstdint>

#include "node/protocol/snapshot_silence.h"
#include "node/protocol/wire_message.h"

namespace node {

class WireProgress {
 public:
  // Returns whether the server has come closer to its leader.
  bool on_message(const WireMessage& message, raft::NodeId peer, bool is_sent);

  // It may have more, if it has had no occasion to say so since its start.
  std::uint64_t held() const { return std::max(held_, presumed_); }
  std::uint64_t gains() const { return gains_; }
  // The latest term in which it has sent entries or heartbeats; 0 once it follows a later leader.
  std::uint64_t led_term() const { return led_term_; }
  bool has_acknowledged() const { return has_acknowledged_; }
  // False if a reply did not say what it acknowledges, or if the server runs several groups.
  bool is_known() const { return is_known_; }

 private:
  bool on_offer(const WireMessage& message, raft::NodeId leader);
  bool on_snapshot(std::uint64_t index);
  bool on_answer(const WireMessage& reply, raft::NodeId peer);
  bool hold(std::uint64_t index);

  std::uint64_t held_ = 0;
  std::uint64_t held_in_ = 0;  // the term
  std::uint64_t gains_ = 0;
  std::uint64_t led_term_ = 0;
  std::uint64_t term_ = 0;  // of the newest leader that it has heard, or been
  raft::NodeId leader_;
  std::optional<std::uint64_t> lowest_probe_;  // since it last gained entries in this term
  std::uint64_t snapshot_ = 0;  // the last index of the latest one, until it is acknowledged
  std::uint64_t presumed_ = 0;  // that of a snapshot that counts without an acknowledgement
  SnapshotSilence silence_;
  bool has_got_sequel_ = false;   // an append that follows that index
  bool drops_snapshots_ = false;  // it has rejected such an append, and acknowledged none since
  bool has_acknowledged_ = false;
  bool is_known_ = true;
};

}  // namespace node
