// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/omissions.h"

#include <fmt/format.h>

#include "node/hosts/program/transcript.h"

namespace report {
namespace {

// The dots that end a shortened line take it to its limit, or beyond.
bool is_shortened(const evidence::Printed& line) {
  if (!line.full_text.empty()) return line.full_text.size() > node::Transcript::kMaxLineBytes;
  return line.text.size() >= node::Transcript::kShownBytes && line.text.ends_with("...");
}

}  // namespace

void Omissions::add(const evidence::NodeEvent& event) {
  const auto* printed = std::get_if<evidence::Printed>(&event.detail);
  const auto* sent = std::get_if<evidence::MessageSent>(&event.detail);
  if ((printed != nullptr && printed->is_last) || (sent != nullptr && sent->is_last))
    first_cuts_.try_emplace(event.node, event.where);
  if (printed != nullptr && is_shortened(*printed)) with_shortened_lines_.insert(event.node);
}

std::vector<std::string> Omissions::sentences() const {
  std::vector<std::string> all;
  for (const auto& [node, where] : first_cuts_) {
    all.push_back(fmt::format(
        "{0} printed too much, so its log is cut after line {1}, and lacks later output. "
        "nodes/{0}.stderr may have more",
        node::node_name(node), where.line));
  }
  for (const raft::NodeId node : with_shortened_lines_) {
    all.push_back(fmt::format("long lines of {0} are cut short. nodes/{0}.stderr may have more",
                              node::node_name(node)));
  }
  return all;
}

}  // namespace report
