// SPDX-License-Identifier: Apache-2.0
// A follower acknowledges only what matches its leader's log (Figure 2, AppendEntries).
//
// n2 has entries 1 to 5 of term 1. The leader of term 2 has replaced those from 4 on:
//
//   n2 accepts entry 4 of term 2, after entry 3 of term 1    pass
//   n2 accepts entry 5 of term 2, after entry 4 of term 2    previous_entry: it never got that one
//   n2 accepts a heartbeat after entry 3, and states 5       match_index
//
// A server may fetch missing entries by a call that is not decoded. So a gap that it has had a
// reason to notice is no violation. Only an entry in the place of its own is.
#pragma once

#include "orchestrator/checks/wire/delivered_log.h"
#include "orchestrator/checks/wire/wire_check.h"

namespace checks::from_wire {

class Matches : public WireCheck {
 public:
  void on_node(const evidence::NodeEvent& event) override;

 protected:
  using WireCheck::WireCheck;

  void judge_matches(const Step& step);
  // Call it before the conclusion.
  void judge_heartbeats();

 private:
  struct Heartbeat : Cited {
    Position previous;
    std::uint64_t commit_index = 0;
  };
  struct Follower {
    DeliveredLog delivered;
    bool has_spoken = false;
    bool may_have_fetched = false;  // since its last acknowledgement
    std::uint32_t incarnation = 0;
    std::uint64_t term = 0;  // of the newest leader, to whom the rest belongs
    KnownLog offered;
    std::map<std::uint64_t, Heartbeat> heartbeats;  // by the index of their previous entry
    Cited request;                                  // the latest
  };
  // A server may fill that field of a heartbeat with anything, so the leader's log must confirm it.
  struct Suspicion {
    const Cluster* cluster = nullptr;
    std::uint64_t term = 0;
    Position previous;
    Violation violation;
  };

  void on_request(const Step& step, Follower& follower) const;
  void judge_acknowledgement(const Step& step, Follower& follower);
  void suspect_heartbeat(const Step& step, const Follower& follower);

  Known<kOfServer, Follower> followers_;
  std::map<const Cluster*, std::map<std::uint64_t, KnownLog>> leaders_;  // by term
  std::vector<Suspicion> suspicions_;
  bool is_mapped_ = false;
  bool has_unmapped_snapshot_ = false;
};

}  // namespace checks::from_wire
