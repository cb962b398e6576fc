// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/reader.h"

#include <stdexcept>
#include <string_view>
#include <type_traits>

#include <fmt/format.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/format_2.h"
#include "orchestrator/evidence/memory_logs.h"
#include "proxy/wire/log_line.h"

namespace evidence {
namespace {

// RunReader::read() passes events of at most this time together. Whoever receives them can forget
// what all files have passed, so a short time needs little memory.
constexpr Time kTogether{100'000};

}  // namespace

template <class Event>
EventReader<Event>::EventReader(const std::filesystem::path& folder, std::uint32_t file,
                                ReadCounter reads, Format format)
    : lines_(folder / file_name(file), std::move(reads)),
      file_(file),
      needs_upgrade_(format.version < kFormatVersion),
      result_(format.readable()) {
  if (format.version == 1) format_1_ = std::make_unique<Format1Decoder>(RunFolder{folder});
}

template <class Event>
bool EventReader<Event>::read_line() {
  const auto line = lines_.next();
  if (!line) {
    if (!lines_.problem().empty()) result_ = squall::Error{lines_.problem()};
    return false;
  }
  text_ = *line;
  ++line_;
  return true;
}

// Checks the line's number and checksum, and removes a torn line before it.
template <class Event>
squall::Result<void> EventReader<Event>::check_line() {
  squall::Result<std::uint64_t> number = proxy::number_of_log_line(text_);
  torn_ = false;
  if constexpr (std::is_same_v<Event, NodeEvent>) {
    const std::size_t start = number ? 0 : text_.rfind(kLineStart);
    if (start != 0 && start != std::string_view::npos) {
      text_.remove_prefix(start);
      number = proxy::number_of_log_line(text_);
      torn_ = true;
    }
  }
  if (!number) return squall::Error{number.error()};
  if (*number == line_) return {};
  return squall::Error{fmt::format("seq is {} and should be {}", *number, line_)};
}

template <class Event>
squall::Result<void> EventReader<Event>::decode_line() {
  if constexpr (!std::is_same_v<Event, FaultEvent>) {
    if (!needs_upgrade_ && decode_plain(text_, event_)) return {};
  }
  if (!record_.parse(text_)) return squall::Error{"not JSON"};
  const std::string_view repeated = record_.repeated_name();
  if (!repeated.empty()) return squall::Error{fmt::format("it has the field {} twice", repeated)};
  return decode(record_, event_);
}

template <class Event>
squall::Result<void> EventReader<Event>::check_sequence() const {
  if constexpr (std::is_same_v<Event, NodeEvent>) {
    if (file_of(event_.node) != file_) {
      return squall::Error{fmt::format("the line belongs to {}", node::node_name(event_.node))};
    }
    if (skipped_) return {};
    const bool starts = std::holds_alternative<Started>(event_.detail);
    if (starts && event_.incarnation <= incarnation_) {
      return squall::Error{
          fmt::format("incarnation {} starts after {}", event_.incarnation, incarnation_)};
    }
    if (!starts && event_.incarnation != incarnation_) {
      return squall::Error{fmt::format("incarnation {} has no started line", event_.incarnation)};
    }
    if (!starts && torn_) return squall::Error{"the line is torn, but the incarnation goes on"};
    // Checks order the events of different nodes by this clock, so it must never go back.
    if (event_.at < at_) {
      return squall::Error{
          fmt::format("mono_us goes back from {} to {}", at_.count(), event_.at.count())};
    }
  }
  return {};
}

template <class Event>
const Event* EventReader<Event>::next() {
  const Event* event = peek();
  peeked_ = false;
  return event;
}

template <class Event>
void EventReader<Event>::skip_to(std::uint32_t line) {
  if (line_ == 0 && line > 1) {
    line_ =
        lines_.skip_parts([line](std::uint64_t first, std::string_view) { return first <= line; });
    skipped_ = line_ > 0;
  }
  while (line_ + 1 < line && read_line())
    skipped_ = true;
}

template <class Event>
void EventReader<Event>::take_from_queue() {
  taken_ = result_ ? queue_->take() : nullptr;
  peeked_ = taken_ != nullptr;
  if (!peeked_) return;
  file_ = taken_->where.file;
  line_ = taken_->where.line;
}

template <class Event>
const Event* EventReader<Event>::peek_in_file() {
  if (peeked_) return &event_;
  if (!result_ || !read_line()) return nullptr;
  squall::Result<void> checked =
      format_1_ ? format_1_->decode_line(text_, skipped_, event_) : check_line();
  if (checked && !format_1_) checked = decode_line();
  if (checked) checked = check_sequence();
  if (!checked) {
    reject(checked.error());
    return nullptr;
  }
  if constexpr (std::is_same_v<Event, NodeEvent> || std::is_same_v<Event, FaultEvent>) {
    if (needs_upgrade_) upgrade(format_1_ ? format_1_->line() : record_.root(), event_);
  }
  event_.where = {file_, line_};
  if constexpr (std::is_same_v<Event, NodeEvent>) {
    incarnation_ = event_.incarnation;
    at_ = event_.at;
  }
  peeked_ = true;
  skipped_ = false;
  return &event_;
}

template <class Event>
void EventReader<Event>::reject(const std::string& why) {
  result_ = squall::Error{fmt::format("{}:{}: {}", file_name(file_), line_, why)};
}

template class EventReader<NodeEvent>;
template class EventReader<Operation>;
template class EventReader<FaultEvent>;
template class EventReader<NetworkEvent>;

RunReader::RunReader(std::filesystem::path folder)
    : folder_{std::move(folder)},
      format_(readable_format_of(folder_.root)),
      faults_(folder_.root, Where::kFaults, reads_, format_),
      history_(folder_.root, Where::kHistory, reads_, format_),
      network_(folder_.root, Where::kNetwork, reads_, format_) {
  if (!log_exists(folder_.faults_log())) {
    throw std::runtime_error(fmt::format("{} is not the folder of a run: it has no {}",
                                         folder_.root.string(), file_name(Where::kFaults)));
  }
  for (const NodeId node : folder_.logged_nodes())
    nodes_.try_emplace(node, folder_.root, file_of(node), reads_, format_);
  if (faults_.format_1()) format_1_run_.emplace();
}

RunReader::RunReader(MemoryLogs& logs)
    : format_{kFormatVersion},
      faults_(logs.faults),
      history_(logs.history),
      network_(logs.network.events) {
  for (NodeId node{1}; node.value <= logs.nodes.size(); ++node)
    nodes_.try_emplace(node, logs.of(node).events);
}

bool RunReader::records(Fact fact) const {
  if (fact == Fact::end_of_slowness && format_1_run_) return !format_1_run_->had_slow_node();
  return format_.records(fact);
}

void RunReader::read_before(Time written, Observer& observer) {
  ++*reads_;  // every file may have grown since the last call
  while (const auto next = next_time()) {
    if (written != Time::max() && *next >= written - kTogether) return;
    pass_until(*next + kTogether, observer);
    observer.on_caught_up();
  }
  if (written == Time::max()) close_format_1(observer);
}

// Passes the event logs_closed, for which format 1 has no line.
void RunReader::close_format_1(Observer& observer) {
  if (closed_ || !faults_.format_1() || !faults_.result()) return;
  closed_ = faults_.format_1()->closed();
  if (!closed_) return;
  const Where last{Where::kFaults, static_cast<std::uint32_t>(faults_.lines())};
  observer.on_fault({last, last_fault_at_, std::string(LogsClosed::kName), *closed_});
}

std::optional<Time> RunReader::next_time() {
  std::optional<Time> first;
  const auto look_at = [&first](auto& reader) {
    const auto* event = reader.peek();
    if (event && (!first || event->at < *first)) first = event->at;
  };
  look_at(faults_);
  look_at(history_);
  look_at(network_);
  for (auto& [node, reader] : nodes_)
    look_at(reader);
  return first;
}

void RunReader::pass_until(Time limit, Observer& observer) {
  const auto next = [limit](auto& reader) {
    const auto* event = reader.peek();
    return event && event->at <= limit ? reader.next() : nullptr;
  };
  // The first line names the checks, so it comes first whatever its time is.
  const auto next_fault = [&] {
    const FaultEvent* event = faults_.peek();
    return event && event->where.line == 1 ? faults_.next() : next(faults_);
  };
  while (const FaultEvent* event = next_fault()) {
    if (closed_) {
      faults_.reject("a line follows logs_closed");
      break;
    }
    on_fault(*event);
    observer.on_fault(*event);
  }
  while (const Operation* event = next(history_)) {
    if (const auto ordered = order_.on_operation(*event); !ordered) {
      history_.reject(ordered.error());
      break;
    }
    observer.on_operation(*event);
  }
  while (const NetworkEvent* event = next(network_))
    observer.on_network(*event);
  for (auto& [node, reader] : nodes_) {
    while (const NodeEvent* event = next(reader))
      pass(*event, observer);
  }
}

// The orchestrator records a wipe before it starts the node again, so the wipe is known here.
void RunReader::pass(const NodeEvent& event, Observer& observer) {
  if (format_1_run_) format_1_run_->on_node(event);
  const auto precedes = [&event](const NodeKilled& wipe) {
    return wipe.node == event.node && wipe.incarnation < event.incarnation;
  };
  if (!std::holds_alternative<Started>(event.detail) || std::erase_if(wipes_, precedes) == 0) {
    return observer.on_node(event);
  }
  NodeEvent marked = event;
  std::get<Started>(marked.detail).wiped = true;
  observer.on_node(marked);
}

void RunReader::on_fault(const FaultEvent& event) {
  last_fault_at_ = event.at;
  if (format_1_run_) format_1_run_->on_fault(event);
  if (const auto* started = std::get_if<NodeStarted>(&event.detail)) {
    nodes_.try_emplace(started->node, folder_.root, file_of(started->node), reads_, format_);
  } else if (const auto* killed = std::get_if<NodeKilled>(&event.detail)) {
    if (killed->how == node::ProcessEnd::wiped) wipes_.push_back(*killed);
  } else if (const auto* closed = std::get_if<LogsClosed>(&event.detail)) {
    closed_ = *closed;
  }
}

Damage RunReader::damage() const {
  Damage damage;
  const auto add = [&](const auto& reader, std::uint32_t file) {
    damage.lines += reader.lines();
    if (!reader.result()) damage.found.push_back(reader.result().error());
    if (!reader.result() || !closed_) return;
    const std::string name = file_name(file);
    const auto written = closed_->lines.find(name);
    if (written == closed_->lines.end() || written->second == reader.lines()) return;
    damage.found.push_back(fmt::format("{} has {}, but {} were written", name,
                                       count(reader.lines(), "line"), grouped(written->second)));
  };
  const auto add_required = [&](const auto& reader, std::uint32_t file) {
    if (!folder_.root.empty() && !log_exists(folder_.root / file_name(file))) {
      damage.found.push_back(fmt::format("{} is missing", file_name(file)));
    }
    add(reader, file);
  };
  add_required(faults_, Where::kFaults);
  add_required(history_, Where::kHistory);
  add_required(network_, Where::kNetwork);
  for (const auto& [node, reader] : nodes_)
    add(reader, file_of(node));
  if (format_1_run_ && damage.found.empty()) {
    if (std::string missing = format_1_run_->missing(); !missing.empty()) {
      damage.found.push_back(std::move(missing));
    }
  }
  return damage;
}

}  // namespace evidence
