// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/excerpt.h"

#include <algorithm>
#include <iterator>
#include <type_traits>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/report/sentence.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

using evidence::NodeEvent;
using evidence::Where;

// These earlier lines give the state of a node, by which its events are explained.
constexpr std::uint32_t kLinesOfContext = 20'000;

// The last line that the node wrote until `time`; line 0 if it had written none.
Where last_line_until(const std::filesystem::path& folder, raft::NodeId node, raft::Time time) {
  const std::uint32_t file = evidence::file_of(node);
  const std::uint32_t last = evidence::lines_before(folder, file, time + raft::Duration(1));
  if ((evidence::offers_of(folder) & evidence::offer::kWire) == 0) return {file, last};
  // A server's own words say more than its last heartbeat.
  Where found{file, last};
  const auto look = [&](const NodeEvent& event) {
    if (event.where.line <= last && !event.is_of_wire()) found = event.where;
    return event.where.line < last;
  };
  evidence::each_event<NodeEvent>(folder, file, look, last - std::min(last, kLinesOfContext));
  return found;
}

// The lines to show around one. A server's messages count only around a message, or they would push
// out its own words.
std::set<std::uint32_t> lines_near(const std::filesystem::path& folder, Where centre,
                                   Context context, bool has_wire) {
  std::vector<std::uint32_t> own;
  std::uint32_t following = 0;
  bool counts_all = !has_wire;
  const auto look = [&](const NodeEvent& event) {
    if (event.where == centre) counts_all = event.is_of_wire();
    if (event.is_of_wire()) return !counts_all;
    own.push_back(event.where.line);
    following += event.where.line > centre.line ? 1U : 0U;
    return event.where.line < centre.line || following < context.after;
  };
  if (has_wire)
    evidence::each_event<NodeEvent>(folder, centre.file, look,
                                    centre.line - std::min(centre.line, kLinesOfContext));
  std::set<std::uint32_t> near{centre.line};
  if (counts_all) {
    for (std::uint32_t line = centre.line - std::min(centre.line, context.before);
         line <= centre.line + context.after; ++line)
      near.insert(line);
  } else {
    near.insert(
        own.end() - std::min<std::ptrdiff_t>(std::ssize(own), context.before + 1 + following),
        own.end());
  }
  return near;
}

// The message of a crash or a failed test already quotes its output.
std::string without_repetition(const std::string& text, const std::string& message) {
  constexpr std::size_t kLongQuote = 40;
  const std::size_t colon = text.find(": ");
  const bool is_quoted = colon != text.npos && text.size() - colon > kLongQuote &&
                         message.find(text.substr(colon)) != message.npos;
  return is_quoted ? text.substr(0, colon) : text;
}

}  // namespace

// The lines around `centre` in its file.
struct Excerpts::Section {
  Where centre;
  std::vector<std::uint32_t> marked;  // line numbers, shown with a '>'
};

Excerpts::Excerpts(const std::filesystem::path& folder, const Context& context)
    : folder_(folder),
      context_(context),
      start_(evidence::start_of(folder)),
      offers_(evidence::offers_of(folder)) {}

template <class Event>
std::string Excerpts::text_of_events(const Section& section) {
  const Where centre = section.centre;
  std::string out;
  NodeContext node;
  std::uint32_t first = centre.line;
  for (const std::uint32_t line : section.marked)
    first = std::min(first, line);
  const std::set<std::uint32_t> around =
      lines_near(folder_, centre, context_,
                 std::is_same_v<Event, NodeEvent> && (offers_ & evidence::offer::kWire) != 0);
  const auto add = [&](const Event& event) {
    const std::uint32_t line = event.where.line;
    if (line > *around.rbegin()) return false;
    const auto& marked = section.marked;
    const bool mark = std::find(marked.begin(), marked.end(), line) != marked.end();
    const bool near = around.contains(line) && !shown_.contains(event.where);
    if (mark || near) {
      const std::string head = fmt::format("  {} {:>6} {:>10.6f}  ", mark ? '>' : ' ', line,
                                           squall::in_seconds(event.at - start_));
      std::string text;
      if constexpr (std::is_same_v<Event, NodeEvent>) {
        text = printable(sentence(event, node));
        const std::string cause = mark ? message_text(event.cause) : "";
        if (!cause.empty()) text += "\non " + cause;
      } else if constexpr (std::is_same_v<Event, evidence::Operation>) {
        text = printable(evidence::request_name(event.client, event.request) + ' ' +
                         sentence(event, offers_));
      } else {
        text = printable(without_repetition(sentence(event), message_));
      }
      out += head + hanging(text, head.size()) + '\n';
      shown_.insert(event.where);
    }
    if constexpr (std::is_same_v<Event, NodeEvent>) node.on_event(event);
    if constexpr (std::is_same_v<Event, evidence::Operation>) {
      const bool is_outcome = event.phase != evidence::Operation::Phase::invoke;
      // Of several answers of a node, the last one completes the proof.
      if (mark && is_outcome && event.node != raft::NodeId{}) involved_[event.node] = event.at;
    }
    return true;
  };
  evidence::each_event<Event>(folder_, centre.file, add, first - std::min(first, kLinesOfContext));
  return out;
}

std::string Excerpts::text_of(const Section& section) {
  const Where centre = section.centre;
  const std::string place = fmt::format("  {}:{}", evidence::file_name(centre.file), centre.line);
  const auto was_shown = [&](std::uint32_t line) { return shown_.contains({centre.file, line}); };
  if (was_shown(centre.line) &&
      std::all_of(section.marked.begin(), section.marked.end(), was_shown)) {
    return place + ", see above\n";
  }
  switch (centre.file) {
    case Where::kFaults:
      return place + '\n' + text_of_events<evidence::FaultEvent>(section);
    case Where::kHistory:
      return place + '\n' + text_of_events<evidence::Operation>(section);
    case Where::kNetwork:
      return place + '\n';
    default:
      return place + '\n' + text_of_events<NodeEvent>(section);
  }
}

std::string Excerpts::text_for(const checks::CheckResult& result) {
  std::string out;
  std::set<std::uint32_t> files;
  involved_.clear();
  message_ = result.message;
  for (const Where& first : result.lines) {
    if (!files.insert(first.file).second) continue;
    Section section{first, {}};
    for (const Where& line : result.lines) {
      if (line.file == first.file) section.marked.push_back(line.line);
    }
    out += text_of(section);
  }
  // The check's own choice comes first, since the console has room for few.
  std::vector<checks::Involved> nodes = result.involved;
  for (const auto& [node, at] : involved_)
    nodes.push_back({node, at});
  for (const auto& [node, at] : nodes) {
    if (!files.insert(evidence::file_of(node)).second) continue;
    const Where centre = last_line_until(folder_, node, at);
    if (centre.line > 0) out += text_of(Section{centre, {}});
  }
  return out;
}

}  // namespace report
