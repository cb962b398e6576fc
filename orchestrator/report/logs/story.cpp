// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/story.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "orchestrator/report/logs/json_line.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"
#include "raft/assert.h"

namespace report {
namespace {

constexpr std::size_t kFaultsBefore = 3;  // the first event of the story

}  // namespace

void Story::add(const LogEvent& event, const Narrator& narrator) {
  std::move(context_.begin(), context_.end(), std::back_inserter(lines_));
  context_.clear();
  const LogLine line = narrator.describe(event);
  lines_.push_back({line, where_of(event), layout_.text_of(event, line)});
}

void Story::add(const LogLine& line, evidence::Where where) {
  lines_.push_back({line, where, layout_.text_of({}, line)});
}

void Story::add_context(const LogEvent& event, const Narrator& narrator) {
  const LogLine line = narrator.describe(event);
  context_.push_back({line, where_of(event), layout_.text_of(event, line)});
  if (lines_.empty() && context_.size() > kFaultsBefore) context_.pop_front();
}

std::vector<Answer::Line> Story::events() const {
  std::vector<Answer::Line> sorted = lines_;
  std::ranges::stable_sort(sorted, {}, [](const Answer::Line& one) { return one.line.at; });
  return sorted;
}

std::string Answer::text() const {
  constexpr std::size_t kItemIndent = 11;  // after its time
  std::string out = preface + hanging(summary, 0) + '\n';
  if (!items.empty() || !events.empty()) out += '\n';
  for (const Item& item : items) {
    out +=
        fmt::format("{:>9}  {}\n", clock_text(item.at), hanging(printable(item.text), kItemIndent));
  }
  for (const Line& event : events)
    out += event.text;
  return out;
}

std::string Answer::json() const {
  std::string out;
  proxy::JsonLine line(out, facts);
  line.field("summary", preface + summary);
  if (!events.empty()) line.begin_array("events");
  for (const Line& event : events) {
    add_event_fields(line.begin_object(), event.where, event.line);
    line.end_object();
  }
  if (!events.empty()) line.end_array();
  line.end_line();
  return out;
}

std::string facts_of(const std::function<void(proxy::JsonLine&)>& add) {
  std::string facts = proxy::JsonLine::fields_of(add);
  RAFT_ASSERT(facts.size() > 1);
  return facts;
}

std::string clock_text(raft::Duration since_start) {
  return fmt::format("{:.3f}", squall::in_seconds(since_start));
}

}  // namespace report
