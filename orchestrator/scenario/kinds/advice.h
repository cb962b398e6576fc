// SPDX-License-Identifier: Apache-2.0
// The lines that squall tells a user to add to a server's kind file. They are values, so that each
// fits the kind that gets it, and so that a program can apply them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace scenario {

struct NodeKind;

struct KindLine {
  std::string path{};      // of its key: "promises.clocks"
  std::string value{};     // in YAML, with all that the kind has there already: "[jump, rate]"
  bool is_open = false;    // only the user can write the value. If there is one, it shows its form
  std::string replaces{};  // the path of a key that must go

  std::string yaml() const;  // "promises: {clocks: [jump, rate]}"
  std::string text() const;  // the same for a sentence
};

struct Advice {
  std::vector<KindLine> lines{};  // none: nothing in a kind's file would help
  bool is_choice = false;         // any one of them will do

  std::string text() const;
};

namespace advice {

// Each names only what the kind lacks, in the keys that suit its `client` or `driver`.
Advice wire(const NodeKind& kind);
Advice requests(const NodeKind& kind);
Advice driver(const NodeKind& kind);
Advice leader(const NodeKind& kind);
Advice roles(const NodeKind& kind);
Advice steered_clocks(const NodeKind& kind);
Advice cas(const NodeKind& kind);
Advice append(const NodeKind& kind);
Advice deletes(const NodeKind& kind);
Advice sessions(const NodeKind& kind);
Advice members(const NodeKind& kind);
Advice learners(const NodeKind& kind);
Advice transfer(const NodeKind& kind);
Advice watches(const NodeKind& kind);
Advice administration(const NodeKind& kind);
Advice workload(const NodeKind& kind, std::string_view name);
Advice snapshots(const NodeKind& kind);
Advice threshold_setting(const NodeKind& kind);
Advice settings(const NodeKind& kind);
Advice pre_vote(const NodeKind& kind);
Advice resignation(const NodeKind& kind);
Advice persistence(const NodeKind& kind);
Advice any_size(const NodeKind& kind);

// These suit any server.
KindLine clock_rates(const NodeKind& kind);
KindLine stale_reads(const NodeKind& kind);
KindLine majority_serves();
KindLine posix_disks();
KindLine joining_starts();
KindLine hex_values();
KindLine todays_date();
KindLine private_dirs(const NodeKind& kind, const std::vector<std::string>& further);
KindLine departure(const std::vector<std::string>& stated, std::string_view rule);

}  // namespace advice
}  // namespace scenario
