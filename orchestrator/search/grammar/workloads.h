// SPDX-License-Identifier: Apache-2.0
// Fits a drawn scenario to what its kind has: one of its workloads, and the motifs for that.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "orchestrator/search/grammar/grammar.h"

namespace search {

struct KindFeatures {
  std::vector<std::string> workloads{};
  std::vector<std::string> processes{};  // empty unless a node has several
  std::vector<std::string> data_files{};
  std::vector<std::string> tolerated_clocks{};
  std::vector<std::string> tolerated_network{};
  bool needs_accurate_clock = false;    // it promises nothing under clock skew
  bool needs_fault_free_start = false;  // it does not promise to survive a power loss
  bool changes_members = true;
  bool has_learners = false;
  bool survives_posix = false;
  std::string source{};                // with the thresholds that were drawn
  std::vector<std::string> actions{};  // each as often as its weight says
  bool takes_requests = true;
  bool is_broker = false;           // it has queues, and no registers
  bool can_be_steered = false;      // by `elect` and `start`
  bool has_remote_clients = false;  // of the scenario: its clients are behind the proxy
};
// None for the default kind, and for one that cannot be read: the scenario's reader reports that.
KindFeatures features_of(const std::string& kind, std::uint64_t seed = 0);

// The source of a server's kind with another binary. Throws GrammarError for any other kind.
std::string older_source(const std::string& kind, const std::string& binary);

// One of the workloads that the grammar, the kind and the user all want. `settings` are those of
// the scenario; if they state a type of workload, it stays. Throws GrammarError if none is left.
std::string choose_workload(const Grammar& grammar, const Tree& settings, const KindFeatures& kind,
                            const std::vector<std::string>& wanted, std::uint64_t turn);
// Turns a workload of registers into one of this type.
void change_workload(Tree& workload, const std::string& type, const Tree& changes);
bool applies(const Motif& motif, const std::string& workload, const KindFeatures& kind,
             const std::vector<std::string>& wanted);

}  // namespace search
