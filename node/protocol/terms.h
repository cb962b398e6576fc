// SPDX-License-Identifier: Apache-2.0
// The terms on which a run is judged. They have three sources: what the kinds promise, what the
// scenario does, and what the experiments before the run have found. To learn whether a rule
// applies on these terms, ask orchestrator/catalog/rule_status.h.
#pragma once

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "node/protocol/promises.h"

namespace node {

// Facts of the scenario, together with its kinds. No kind file states them.
struct Circumstances {
  bool majority_serves = false;     // false: service is owed only while all nodes are healthy
  bool majority_may_serve = false;  // the kind has not said whether it does
  bool members_may_change = false;
  bool addresses_are_reused = false;  // so an address in a message does not tell its node
  bool clients_are_pinned = false;    // each talks to only one node
  bool survives_recovery = true;      // false: a `recover` step may lose writes
  // The scenario's election timeouts may have no spread, since the server adds its own.
  bool draws_own_timeouts = false;
  // The election timeout of a kind that ignores the scenario's, by its time scale; else 0.
  std::chrono::microseconds own_election_timeout{};

  friend bool operator==(const Circumstances&, const Circumstances&) = default;
};

// The ids of rules that a server seems to break routinely. See orchestrator/survey/experiments.h.
struct Experiments {
  std::vector<std::string> harmless{};   // the server has passed the rule's experiment
  std::vector<std::string> undecided{};  // the experiment could not tell
  // It breaks the rules on fsyncs with harm, and other runs of the command report that.
  bool leaves_syncs_to_other_runs = false;

  friend bool operator==(const Experiments&, const Experiments&) = default;
};

struct Terms {
  Promises promises{};
  Circumstances circumstances{};
  Experiments experiments{};

  // Until a healthy cluster must serve. Short timeouts need many rounds, because votes split, and a
  // server's fixed timers, such as that for a reconnect, dwarf them. Long ones need only a few.
  std::chrono::microseconds service_grace(std::chrono::microseconds election_timeout) const {
    if (circumstances.own_election_timeout.count() > 0)
      election_timeout = circumstances.own_election_timeout;
    return std::min(
        promises.grace(election_timeout),
        std::max(5 * election_timeout + std::chrono::seconds(15), promises.recovers_within));
  }
  bool keeps_writes() const {
    return promises.survives_power_loss && promises.survives_failover &&
           circumstances.survives_recovery;
  }
  friend bool operator==(const Terms&, const Terms&) = default;
};

}  // namespace node
