// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/layout.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/report/logs/short_words.h"
#include "orchestrator/report/wrap.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

constexpr std::size_t kTime = 9;   // "   12.345"
constexpr std::size_t kWho = 7;    // "n3.2   ", "c1/55  "
constexpr std::size_t kTopic = 7;  // "leader "
constexpr std::size_t kGutter = kTime + 2;
constexpr std::size_t kIndent = kGutter + kWho + kTopic;
constexpr std::size_t kNarrowestText = 20;
constexpr std::size_t kNarrowestColumn = 9;  // on a narrower page the lines are too long

std::string time_text(raft::Duration since_start) {
  return fmt::format("{:{}.3f}", squall::in_seconds(since_start), kTime);
}

}  // namespace

Layout::Layout(const Options& options) : options_(options) {
  const std::size_t page = std::max(options_.width, kTime + 1) - kTime;
  const std::size_t share = page / std::max<std::size_t>(options_.columns.size(), 1);
  column_width_ = std::max(share, kNarrowestColumn + 1);
}

std::string Layout::heading() const {
  if (options_.columns.empty()) return {};
  std::string out(kTime, ' ');
  for (const raft::NodeId node : options_.columns)
    out += fmt::format(" {:<{}}", node::node_name(node), column_width_ - 1);
  out.erase(out.find_last_not_of(' ') + 1);
  return out + '\n';
}

std::string Layout::text_of(const LogEvent& event, const LogLine& line) const {
  if (line.topic == Topic::fault) return across(line);
  return options_.columns.empty() ? in_row(line) : in_column(event, line);
}

std::string Layout::coloured(std::string_view text, Topic topic) const {
  return options_.colour ? fmt::format("{}{}{}", colour_of(topic), text, kPlain)
                         : std::string(text);
}

std::vector<std::string> Layout::lines_of(const LogLine& line, std::size_t width) const {
  return options_.wraps ? wrapped_lines(line.text, width) : std::vector{line.text};
}

std::string Layout::in_row(const LogLine& line) const {
  const std::size_t width = std::max(options_.width, kIndent + kNarrowestText) - kIndent;
  std::string head = time_text(line.at) + "  " + padded(line.who, kWho - 1) + ' ';
  std::string topic = padded(name_of(line.topic), kTopic);
  std::string out;
  for (const std::string& part : lines_of(line, width)) {
    out.append(head).append(coloured(topic + part, line.topic)) += '\n';
    head.assign(kIndent - kTopic, ' ');
    topic.assign(kTopic, ' ');
  }
  return out;
}

// An event of no node begins in the first column. Its line has no other event, so the text may
// reach across the columns to its right.
std::string Layout::in_column(const LogEvent& event, const LogLine& line) const {
  std::size_t column = 0;
  std::string text = line.text;
  if (line.node != raft::NodeId{}) {
    const auto found = std::find(options_.columns.begin(), options_.columns.end(), line.node);
    if (found == options_.columns.end()) return {};
    column = static_cast<std::size_t>(found - options_.columns.begin());
    text = short_words(event, line.node);
  } else if (line.topic == Topic::client) {
    return {};
  }
  const std::size_t indent = kTime + 1 + column * column_width_;
  const std::size_t room = std::max(options_.width, indent + kNarrowestColumn) - indent;
  return time_text(line.at) + std::string(indent - kTime, ' ') +
         coloured(shortened(text, room), line.topic) + '\n';
}

std::string Layout::across(const LogLine& line) const {
  const std::size_t room = std::max(options_.width, kGutter + kNarrowestText) - kGutter;
  std::string out;
  for (const std::string& part : lines_of(line, room - 6)) {
    std::string rule = out.empty() ? "---- " + part + ' ' : "     " + part;
    const std::size_t columns = columns_of(rule);
    if (out.empty() && columns < room) rule.append(room - columns, '-');
    out += out.empty() ? time_text(line.at) + "  " : std::string(kGutter, ' ');
    out += coloured(rule, line.topic) + '\n';
  }
  return out;
}

}  // namespace report
