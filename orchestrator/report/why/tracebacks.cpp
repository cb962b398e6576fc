// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/tracebacks.h"

#include <algorithm>
#include <iterator>
#include <set>

#include <fmt/format.h>

#include "node/output/crash_identity.h"
#include "node/output/stack_finder.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

using node::PrintedStack;

// Python's servers print one for each connection that a fault breaks.
bool is_of_socket(const PrintedStack& stack) {
  return std::ranges::any_of(
      std::array{"BrokenPipeError", "ConnectionResetError", "ConnectionRefusedError"},
      [&stack](const char* name) { return stack.crash.cause.starts_with(name); });
}

}  // namespace

std::vector<QuotedTraceback> tracebacks(const std::filesystem::path& folder) {
  constexpr std::size_t kMaxQuotes = 2;
  constexpr std::size_t kMaxColumns = 300;
  if ((evidence::offers_of(folder) & evidence::offer::kStore) != 0) return {};
  std::vector<PrintedStack> found;
  for (const raft::NodeId node : evidence::RunFolder{folder}.logged_nodes()) {
    node::StackFinder finder;
    evidence::each_event<evidence::NodeEvent>(
        folder, evidence::file_of(node), [&](const evidence::NodeEvent& event) {
          if (const auto* printed = std::get_if<evidence::Printed>(&event.detail))
            finder.add(printed->text, printed->facts, {event.node, event.incarnation, event.at});
          return true;
        });
    std::ranges::move(finder.finish(), std::back_inserter(found));
  }
  // The verdict names the cause of a crash.
  evidence::each_event<evidence::FaultEvent>(
      folder, evidence::Where::kFaults, [&](const evidence::FaultEvent& event) {
        if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail);
            exited && exited->crashed)
          std::erase_if(found, [exited](const PrintedStack& one) {
            return one.origin.node == exited->node && one.origin.incarnation == exited->incarnation;
          });
        return true;
      });
  std::ranges::stable_sort(found, {}, [](const PrintedStack& one) {
    return std::pair(!one.ends_thread, one.origin.at);
  });
  std::stable_partition(found.begin(), found.end(), [](const PrintedStack& one) {
    return one.ends_thread || !is_of_socket(one);
  });
  std::set<std::string> places;
  std::vector<QuotedTraceback> quotes;
  for (const PrintedStack& one : found) {
    const auto& [cause, place] = one.crash;
    if (quotes.size() == kMaxQuotes || !places.insert(place.empty() ? cause : place).second)
      continue;
    const raft::Duration since = one.origin.at - evidence::start_of(folder);
    const std::string words = brief(cause, kMaxColumns);
    const std::string at_place = place.empty() ? "" : ", at " + brief(place, kMaxColumns);
    quotes.push_back(
        {since,
         fmt::format("At {:.3f}s {} {}: \"{}\"{}", squall::in_seconds(since),
                     one.ends_thread ? "a thread died on" : "a traceback was printed by",
                     node::node_name(one.origin.node), words, at_place),
         node::without_values(words + at_place)});
  }
  return quotes;
}

}  // namespace report
