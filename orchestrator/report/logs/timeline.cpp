// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/timeline.h"

#include <algorithm>
#include <utility>

#include "orchestrator/report/logs/json_line.h"

namespace report {
namespace {

using Choice = LogFilter::Choice;

constexpr std::size_t kContextFaults = 3;  // shown before the first chosen event

// The narrator cuts a long line of a server, as summaries and the page need it.
LogLine in_full(const LogEvent& event, const Narrator& narrator) {
  const auto* node = std::get_if<const evidence::NodeEvent*>(&event);
  const auto* printed = node ? std::get_if<evidence::Printed>(&(*node)->detail) : nullptr;
  if (!printed || printed->full_text.empty()) return narrator.describe(event);
  evidence::NodeEvent whole = **node;
  whole.detail = evidence::Printed{printed->full_text};
  return narrator.describe(&whole);
}

// Masks each value that an export takes from a line or an event, before the export encodes it.
class MaskedValues {
 public:
  explicit MaskedValues(const Secrets& secrets) : secrets_(secrets) {}

  LogLine of(LogLine line) const {
    if (!secrets_.empty()) line.text = secrets_.masked(line.text);
    return line;
  }
  // The result is valid until the next call.
  LogEvent of(const LogEvent& event) {
    if (secrets_.empty()) return event;
    if (const auto* operation = std::get_if<const evidence::Operation*>(&event)) {
      operation_ = **operation;
      operation_.key = secrets_.masked(operation_.key);
      operation_.value = secrets_.masked(operation_.value);
      return &operation_;
    }
    const auto* fault = std::get_if<const evidence::FaultEvent*>(&event);
    if (!fault || !std::holds_alternative<evidence::FaultStarted>((*fault)->detail)) return event;
    fault_ = **fault;
    std::string& action = std::get<evidence::FaultStarted>(fault_.detail).action;
    action = secrets_.masked(action);
    return &fault_;
  }

 private:
  const Secrets& secrets_;
  evidence::Operation operation_;
  evidence::FaultEvent fault_;
};

}  // namespace

Timeline::Timeline(Options options, LogRequest request, Merge& merge, const Layout& layout,
                   PrintText out)
    : options_(options),
      request_(std::move(request)),
      merge_(merge),
      layout_(layout),
      out_(std::move(out)),
      window_(options.context, options.json ? "" : "      ...\n") {}

bool Timeline::print_until(raft::Time until) {
  while (const auto next = merge_.next(until)) {
    const WireRoles::Told told = roles_.on_event(*next);
    const LogEvent& event = told.event;
    const evidence::NodeEvent* change = told.change;
    const raft::Duration at = narrator_.since_start(event);
    if (at > request_.to || !tell(event, is_centre(event, at))) return false;
    // It has the line of its message, which is no second centre.
    if (change != nullptr && !tell(change, !request_.line && is_centre(change, at))) return false;
  }
  return true;
}

bool Timeline::tell(const LogEvent& event, bool centre) {
  const bool is_early = narrator_.since_start(event) < request_.from;
  Choice choice = is_early ? Choice::no : request_.filter.choose(event, narrator_);
  if (choice != Choice::no && !request_.fields.allows(event, merge_.line())) choice = Choice::no;
  if (centre) choice = Choice::yes;
  if (choice != Choice::no && !print(event, choice, centre)) return false;
  if ((request_.line || request_.moment) && window_.is_complete()) return false;
  narrator_.on_event(event);
  return true;
}

bool Timeline::is_centre(const LogEvent& event, raft::Duration at) {
  if (request_.line) return where_of(event) == *request_.line;
  if (!request_.event.empty()) {
    return name_of_event(event) == request_.event;
  }
  if (!request_.moment || at < *request_.moment) return false;
  request_.moment = raft::Duration::max();
  return true;
}

bool Timeline::print(const LogEvent& event, Choice choice, bool centre) {
  const LogLine line = in_full(event, narrator_);
  if (request_.pattern && !request_.pattern->matches(line.who + ' ' + line.text)) return true;
  std::string text =
      options_.json ? json_line(event, line, merge_.line()) : layout_.text_of(event, line);
  if (request_.has_centre()) {
    text = window_.add(std::move(text), centre);
  } else if (choice == Choice::context) {
    context_.push_back(std::move(text));
    if (!has_printed_ && context_.size() > kContextFaults) context_.pop_front();
    return true;
  }
  for (const std::string& fault : context_)
    out_(fault);
  context_.clear();
  has_printed_ = has_printed_ || !text.empty();
  return out_(text);
}

void write_export(Export& format, const LogRequest& request, Merge& merge, const Secrets& secrets,
                  const PrintText& print,
                  const std::function<void(const evidence::Capped&)>& on_capped) {
  Narrator narrator;
  const auto is_chosen = [&](const LogEvent& event) {
    const auto* network = std::get_if<const evidence::NetworkEvent*>(&event);
    const auto* capped = network ? std::get_if<evidence::Capped>(&(*network)->detail) : nullptr;
    if (capped != nullptr) on_capped(*capped);
    return request.filter.choose(event, narrator) != Choice::no &&
           request.fields.allows(event, merge.line());
  };
  MaskedValues masked(secrets);
  auto event = merge.next();
  for (; event && narrator.since_start(*event) < request.from; event = merge.next()) {
    if (is_chosen(*event))
      format.add_earlier(masked.of(*event), masked.of(narrator.describe(*event)));
    narrator.on_event(*event);
  }
  std::string out;
  raft::Duration last = std::max(request.from, raft::Duration{});
  format.begin(last, out);
  for (; event && narrator.since_start(*event) <= request.to; event = merge.next()) {
    last = narrator.since_start(*event);
    if (is_chosen(*event)) {
      format.add(masked.of(*event), masked.of(in_full(*event, narrator)), out);
      if (!print(out)) return;
      out.clear();
    }
    narrator.on_event(*event);
  }
  format.end(event ? std::max(request.to, last) : last, out);
  print(out);
}

}  // namespace report
