// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/stuck_nodes.h"

#include <map>
#include <set>
#include <sstream>

#include <fmt/format.h>

#include "node/protocol/crash_cause.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

constexpr std::size_t kMostNotes = 10;

struct StuckNodes final : evidence::Observer {
  void on_node(const evidence::NodeEvent& event) override {
    if (std::holds_alternative<evidence::Started>(event.detail)) reports.erase(event.node);
    const auto* printed = std::get_if<evidence::Printed>(&event.detail);
    if (printed == nullptr) return;
    if (printed->text == node::kNoLongerStuck) reports.erase(event.node);
    if (printed->text.starts_with(node::kStuck))
      reports[event.node] = printed->text.substr(node::kStuck.size());
    if (printed->text.starts_with(node::kNote) && notes.size() < kMostNotes)
      notes.insert(printed->text.substr(node::kNote.size()));
  }

  std::map<raft::NodeId, std::string> reports;
  std::set<std::string> notes;
};

}  // namespace

std::string stuck_nodes_text(const std::filesystem::path& folder) {
  StuckNodes stuck;
  evidence::RunReader(folder).read(stuck);
  std::string text;
  for (const auto& [id, said] : stuck.reports) {
    std::istringstream lines(fmt::format("{}{}{}", node::node_name(id), kIsStuck, said));
    for (std::string line; std::getline(lines, line);)
      text += fmt::format("  {}\n", report::printable(line));
  }
  for (const std::string& note : stuck.notes)
    text += report::indented("Note: " + report::printable(note), 2);
  return text;
}

}  // namespace commands
