// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/event_counts.h"

#include <algorithm>
#include <cctype>

#include "orchestrator/evidence/line_pattern.h"

namespace run {
namespace {

// Servers differ in capitalization: "Snapshot", "snapshot", "SNAP".
bool mentions(std::string_view line, std::string_view text) {
  const auto alike = [](unsigned char a, unsigned char b) {
    return std::tolower(a) == std::tolower(b);
  };
  return text.empty() ||
         std::search(line.begin(), line.end(), text.begin(), text.end(), alike) != line.end();
}

}  // namespace

bool EventCounts::on_logged(raft::NodeId node, const node::Logged& logged) {
  const bool is_new =
      !logged.text.empty() && patterns_.insert(evidence::pattern_of_line(logged.text)).second;
  for (auto& [selector, by_node] : counts_) {
    const auto& [type, text, must_be_new] = selector;
    if (type == logged.event && (is_new || !must_be_new) && mentions(logged.text, text))
      ++by_node[node];
  }
  return is_new;
}

std::uint64_t EventCounts::of(const scenario::EventCondition& condition, raft::NodeId node) const {
  const auto& by_node = counts_.at(selector_of(condition));
  const auto found = by_node.find(node);
  return found == by_node.end() ? 0 : found->second;
}

}  // namespace run
