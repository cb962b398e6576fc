// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/missing_lines.h"

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace scenario {

// The first four decide whether scenarios run at all, in the order of their numbers. Each of the
// others opens one class of bugs.
std::vector<MissingLine> missing_lines(const NodeKind& kind) {
  using enum MissingLine::About;
  const bool is_shipped = !kind.source.starts_with('/');
  if (!kind.speaks.is_binary() || is_shipped || !has(kind, can::kRead)) return {};
  const ServerKind& server = kind.server();
  const auto first_of = [&kind](auto remedy) { return remedy(kind).lines.front(); };
  std::vector<MissingLine> all;
  const auto add_if = [&all](bool is_missing, MissingLine line) {
    if (is_missing) all.push_back(std::move(line));
  };
  add_if(!kind.has_wire(), {wire,
                            {"wire", "{port: N}", /*is_open=*/true},
                            "if it runs Raft",
                            "checks Raft's rules on its messages"});
  add_if(!can::lists(server.tolerated_clocks, "rate") && !server.reads_by_lease,
         {clocks, advice::clock_rates(kind), "if it has no leases",
          kind.has_wire() ? "lets a scenario hold a node's timers back"
                          : "lets a scenario choose the leader"});
  add_if(kind.persists && !has(kind, can::kSnapshots),
         {snapshots, first_of(advice::snapshots), "if it takes a snapshot every N entries",
          "runs the scenarios with snapshots"});
  add_if(!has(kind, can::kCas), {cas, first_of(advice::cas), "if it has a compare-and-set",
                                 "finds a reply that belongs to another command"});
  add_if(!has(kind, can::kDelete), {deletes, first_of(advice::deletes), "if it has a delete",
                                    "finds deleted keys that return"});
  add_if(!has(kind, can::kDeduplicates), {sessions, first_of(advice::sessions),
                                          "if it executes the requests with one {id} only once",
                                          "finds retries that take effect twice"});
  add_if(server.promises.survives_power_loss && !server.survives_posix,
         {posix, advice::posix_disks(), "if it syncs folders too",
          "finds new files that a power loss takes away"});
  add_if(server.fixed.snapshot_threshold > 0,
         {threshold, first_of(advice::threshold_setting),
          "in place of the fixed one, if its command takes {snapshot_threshold}",
          "tries several thresholds, and takes less time"});
  return all;
}

std::string text_of(const std::vector<MissingLine>& lines) {
  constexpr std::size_t kShown = 3;
  std::string text = lines.empty() ? "" : "With these lines the kind's file would find more:\n";
  for (std::size_t i = 0; i < std::min(lines.size(), kShown); ++i)
    text += fmt::format("  {:<30}  {}\n      {}\n", lines[i].line.yaml(), lines[i].gain,
                        lines[i].condition);
  return text;
}

}  // namespace scenario
