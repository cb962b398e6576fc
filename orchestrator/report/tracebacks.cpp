// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/tracebacks.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "node/output/crash.h"
#include "node/output/crash_identity.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

struct Traceback {
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  raft::Time at{};
  bool ends_thread = false;
  std::string prefix{};  // of its lines: the name of the process, on a node with several
  std::string lines{};
  bool ends_with_cause = false;  // as in Python and Rust; Java's cause is its first line
};

// Collects the tracebacks of one node.
class TracebackReader {
 public:
  explicit TracebackReader(std::vector<Traceback>& found) : found_(found) {}

  void add(const evidence::NodeEvent& event, const evidence::Printed& printed) {
    constexpr std::size_t kMaxFound = 200;
    const std::string_view line = printed.text;
    const bool is_of_driver = printed.facts.is_of_driver();
    if (open_ && (is_of_driver || continues(line))) return;
    finish();
    if (found_.size() >= kMaxFound) return;
    // Go's servers recover from the panic of a handler, and log it.
    for (const std::string_view start :
         {"panic serving ", "panic: ", "panic recovered", "recovered from panic"}) {
      const std::size_t at = line.find(start);
      if (at == line.npos || is_of_driver) continue;
      return found_.push_back({.node = event.node,
                               .incarnation = event.incarnation,
                               .at = event.at,
                               .lines = std::string(line.substr(at))});
    }
    // Java and Node.js log an exception that they have caught, and then its frames.
    const std::string above = std::exchange(previous_, line);
    if ((line.starts_with("\tat ") || line.starts_with("    at ")) && names_bug(above)) {
      open_ = Traceback{.node = event.node,
                        .incarnation = event.incarnation,
                        .at = event.at,
                        .lines = fmt::format("{}\n{}\n", above, line)};
      return;
    }
    for (const std::string_view start : {kThread, kPython, std::string_view("thread '")}) {
      const std::size_t at = line.find(start);
      const bool begins_line = at == 0 || (at != line.npos && line.find(": ") + 2 == at);
      const bool is_rust = start != kThread && start != kPython;
      if (!begins_line || (is_rust && line.find("panicked at") == line.npos)) continue;
      open_ = {event.node,
               event.incarnation,
               event.at,
               start != kPython,
               std::string(line.substr(0, at)),
               std::string(line.substr(at)) + '\n',
               start == kPython || (is_rust && line.ends_with(':'))};
      return;
    }
  }

  void finish() {
    if (open_) found_.push_back(*std::exchange(open_, {}));
  }

 private:
  static constexpr std::string_view kThread = "Exception in thread ";
  static constexpr std::string_view kPython = "Traceback (most recent call last):";

  // Any fault causes exceptions about sockets and timeouts.
  static bool names_bug(std::string_view line) {
    return std::ranges::any_of(
        std::array{"NullPointer", "OutOfBounds", "IllegalState", "ConcurrentModification",
                   "ClassCast", "AssertionError", "TypeError", "ReferenceError", "RangeError"},
        [line](const char* name) { return line.find(name) != line.npos; });
  }

  bool continues(std::string_view line) {
    constexpr std::size_t kMaxBytes = 1 << 16;
    Traceback& open = open_.value();
    if (!line.starts_with(open.prefix)) return true;
    line.remove_prefix(open.prefix.size());
    const bool is_frame =
        line.starts_with(' ') || line.starts_with('\t') || line.starts_with("Caused by: ");
    if (open.lines.size() > kMaxBytes || (!is_frame && line != kPython && !open.ends_with_cause))
      return false;
    open.lines.append(line) += '\n';
    if (line == kPython) open.ends_with_cause = true;
    if (!is_frame && line != kPython) finish();
    return true;
  }

  std::vector<Traceback>& found_;
  std::optional<Traceback> open_;
  std::string previous_;
};

// Python's servers print one for each connection that a fault breaks.
bool is_of_socket(const Traceback& traceback) {
  const std::string cause = node::cause_of_crash(traceback.lines);
  return std::ranges::any_of(
      std::array{"BrokenPipeError", "ConnectionResetError", "ConnectionRefusedError"},
      [&cause](const char* name) { return cause.starts_with(name); });
}

}  // namespace

std::vector<QuotedTraceback> tracebacks(const std::filesystem::path& folder) {
  constexpr std::size_t kMaxQuotes = 2;
  constexpr std::size_t kMaxColumns = 300;
  if ((evidence::offers_of(folder) & evidence::offer::kStore) != 0) return {};
  std::vector<Traceback> found;
  for (const raft::NodeId node : evidence::RunFolder{folder}.logged_nodes()) {
    TracebackReader reader(found);
    evidence::each_event<evidence::NodeEvent>(
        folder, evidence::file_of(node), [&](const evidence::NodeEvent& event) {
          if (const auto* printed = std::get_if<evidence::Printed>(&event.detail))
            reader.add(event, *printed);
          return true;
        });
    reader.finish();
  }
  // The verdict names the cause of a crash.
  evidence::each_event<evidence::FaultEvent>(
      folder, evidence::Where::kFaults, [&](const evidence::FaultEvent& event) {
        if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail);
            exited && exited->crashed)
          std::erase_if(found, [exited](const Traceback& one) {
            return one.node == exited->node && one.incarnation == exited->incarnation;
          });
        return true;
      });
  std::ranges::stable_sort(
      found, {}, [](const Traceback& one) { return std::pair(!one.ends_thread, one.at); });
  std::stable_partition(found.begin(), found.end(),
                        [](const Traceback& one) { return one.ends_thread || !is_of_socket(one); });
  std::set<std::string> places;
  std::vector<QuotedTraceback> quotes;
  for (const Traceback& one : found) {
    const std::string cause = node::cause_of_crash(one.lines);
    const std::string place = node::place_of_crash(one.lines);
    if (quotes.size() == kMaxQuotes || !places.insert(place.empty() ? cause : place).second)
      continue;
    const raft::Duration since = one.at - evidence::start_of(folder);
    const std::string words = brief(cause, kMaxColumns);
    const std::string at_place = place.empty() ? "" : ", at " + brief(place, kMaxColumns);
    quotes.push_back(
        {since,
         fmt::format("At {:.3f}s {} {}: \"{}\"{}", squall::in_seconds(since),
                     one.ends_thread ? "a thread died on" : "a traceback was printed by",
                     node::node_name(one.node), words, at_place),
         node::without_values(words + at_place)});
  }
  return quotes;
}

}  // namespace report
