// SPDX-License-Identifier: Apache-2.0
// Finds a candidate that wins vote after vote, and never leads. Of three voters:
//
//   at 0 ms n1 asks in term 4, at 2 ms n2's vote reaches it, at 400 ms it asks in term 5   wasted
//   the same, but the vote comes at 100 ms: n1 may have given up on the call               no
//   the same, but it hears of term 5, or of another leader, in between                     no
//
// One such round proves little, since a server may read a reply late. A series of them does.
#pragma once

#include "orchestrator/checks/wire/wire_check.h"

namespace checks::from_wire {

class WastedWins {
 public:
  static constexpr unsigned kRoundsThatProve = 8;
  struct Series {
    unsigned rounds = 0;
    Cited first_win;
  };

  // Call it for each step of one server. Returns the series when it has just become proof.
  std::optional<Series> on_step(const Step& step, const NodeSet& voters);

 private:
  struct Round {
    std::uint64_t term = 0;
    Cited asked;
    NodeSet votes;
    std::optional<Cited> won;
  };

  std::optional<Series> on_request(const Step& step);

  std::optional<Round> round_;
  Series series_;
};

// Whether a fault in that time may have kept a winner from acting on its votes.
bool may_hold_up_a_winner(const replay::Incidents& incidents, raft::Time from, raft::Time to);

}  // namespace checks::from_wire
