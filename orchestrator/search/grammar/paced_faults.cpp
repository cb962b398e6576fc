// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/paced_faults.h"

#include <algorithm>
#include <set>
#include <string>

#include <fmt/format.h>

#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/search/grammar/drawn_steps.h"

namespace search {
namespace {

Tree step_for_all(std::string_view action) {
  Tree step{.kind = Tree::Kind::map};
  put(step, action, scalar("all"));
  return step;
}

Tree any_nodes(std::uint64_t count, std::uint64_t nodes, raft::Random& random) {
  if (count == 1) return scalar("one");
  std::set<std::uint64_t> chosen;
  while (chosen.size() < count)
    chosen.insert(random.between(1, nodes));
  Tree list{.kind = Tree::Kind::sequence};
  for (const std::uint64_t node : chosen)
    list.children.push_back(scalar(fmt::format("n{}", node)));
  return list;
}

}  // namespace

std::optional<Tree> paced(Tree steps, std::uint64_t nodes, std::optional<unsigned> max_down,
                          raft::Random& random) {
  Tree& first = steps.children.front();
  const std::string fault = text_at(first, "fault");
  if (max_down && *max_down < nodes) {
    // A node may refuse a damaged file, and then stays down beside the next victims.
    std::set<std::string> single{"leader", "follower"};
    if (damages_files(fault) || !ends_few(steps, single)) return std::nullopt;
  }
  if (fault == "kill" || fault == "terminate" || fault == "power_loss" || fault == "pause") {
    const std::uint64_t most = std::min<std::uint64_t>(max_down.value_or(1), nodes);
    put(first, "target", any_nodes(random.between(1, most), nodes, random));
  }
  steps.children.insert(steps.children.begin(), {step_for_all("heal"), step_for_all("restart")});
  return steps;
}

void stretch_plain(Tree& steps, Duration election_timeout) {
  static const std::set<std::string> kTimes{"duration", "restart_after", "sleep",   "timeout",
                                            "latency",  "stall",         "interval"};
  const Duration usual = scenario::kUsualElectionTimeout;
  const Duration::rep factor = (election_timeout + usual - Duration(1)) / usual;
  walk(steps, [factor](Tree& value) {
    const std::optional<Duration> time = duration_from(value.text);
    if (time && kTimes.contains(value.key)) value.text = scenario::duration_text(*time * factor);
  });
}

}  // namespace search
