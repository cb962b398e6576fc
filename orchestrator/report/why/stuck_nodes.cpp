// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/stuck_nodes.h"

#include <sstream>

#include <fmt/format.h>

#include "node/output/crash_identity.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"

namespace report {
namespace {

constexpr std::size_t kMaxNotes = 10;

}  // namespace

Waits waits_in(const std::string& report) {
  std::set<std::string> places;
  std::set<std::string> words;
  std::istringstream lines(report);
  for (std::string line; std::getline(lines, line);) {
    line = node::without_values(line);
    for (const std::string& place : node::matches_in(line, R"(\w+\.[a-z]+:\d+)"))
      places.insert(place);
    words.insert(line);
  }
  const std::set<std::string>& waits = places.empty() ? words : places;
  return {waits.begin(), waits.end()};
}

void StuckNodes::on_node(const evidence::NodeEvent& event) {
  if (std::holds_alternative<evidence::Started>(event.detail)) reports.erase(event.node);
  const auto* printed = std::get_if<evidence::Printed>(&event.detail);
  if (printed == nullptr) return;
  const node::LineFacts& facts = printed->facts;
  if (facts.type == node::LineType::note && notes.size() < kMaxNotes) notes.insert(facts.detail);
  if (facts.type != node::LineType::stuck) return;
  if (facts.detail.empty()) {
    reports.erase(event.node);
  } else {
    reports[event.node] = facts.detail;
  }
}

std::vector<Waits> StuckNodes::waits() const {
  std::vector<Waits> all;
  all.reserve(reports.size());
  for (const auto& [id, said] : reports)
    all.push_back(waits_in(said));
  return all;
}

std::string stuck_nodes_text(const std::filesystem::path& folder) {
  StuckNodes stuck;
  evidence::RunReader(folder).read(stuck);
  std::string text;
  for (const auto& [id, said] : stuck.reports) {
    std::istringstream lines(fmt::format("{} is stuck: {}", node::node_name(id), said));
    for (std::string line; std::getline(lines, line);)
      text += fmt::format("  {}\n", printable(line));
  }
  for (const std::string& note : stuck.notes)
    text += indented("Note: " + printable(note), 2);
  return text;
}

}  // namespace report
