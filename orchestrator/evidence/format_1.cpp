// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/format_1.h"

#include <algorithm>
#include <csignal>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/line_reader.h"

namespace evidence {
namespace {

// The number of a node's line. In format 2 no `seq` follows `inc`.
std::optional<std::uint64_t> seq_in_incarnation(json::JsonValue line) {
  const json::JsonValue seq = line.field("inc").next();
  return seq.name() == "seq" ? seq.number() : std::nullopt;
}

std::vector<std::string> first_lines_of_nodes(const RunFolder& folder) {
  std::vector<std::string> lines;
  for (const NodeId node : folder.logged_nodes()) {
    LineReader log(folder.node_log(node));
    if (const auto line = log.next()) lines.emplace_back(*line);
  }
  return lines;
}

// Time::max() if no node logged one.
Time shortest_heartbeat_interval(const RunFolder& folder) {
  Time shortest = Time::max();
  json::JsonRecord record;
  for (const std::string& line : first_lines_of_nodes(folder)) {
    if (!record.parse(line)) continue;
    const auto interval = record.root().field("settings").field("heartbeat_interval_us").integer();
    if (interval && *interval > 0) shortest = std::min(shortest, Time(*interval));
  }
  return shortest;
}

}  // namespace

bool has_format_1(const RunFolder& folder, json::JsonValue first) {
  if (first.field("seq") || first.field("crc")) return false;
  const std::vector<std::string> lines = first_lines_of_nodes(folder);
  if (lines.empty()) return first.field("event").text() == RunStarted::kName;
  json::JsonRecord record;
  return std::ranges::any_of(lines, [&record](const std::string& line) {
    return record.parse(line) && seq_in_incarnation(record.root());
  });
}

squall::Result<void> Format1Decoder::parse(std::string_view line) {
  if (!record_.parse(line)) return squall::Error{"not JSON"};
  const std::string_view repeated = record_.repeated_name();
  if (!repeated.empty()) return squall::Error{fmt::format("it has the field {} twice", repeated)};
  if (record_.root().field("crc")) return squall::Error{"it has a checksum, unlike its run"};
  return {};
}

// `line` is a JSON object with at least one field.
squall::Result<void> Format1Decoder::parse_with(std::string_view line, std::string_view field) {
  return parse(fmt::format("{},{}}}", line.substr(0, line.rfind('}')), field));
}

std::string_view Format1Decoder::event_name() const {
  return record_.root().field("event").text().value_or("");
}

squall::Result<void> Format1Decoder::decode_line(std::string_view& line, bool skipped,
                                                 NodeEvent& event) {
  const std::size_t start = line.rfind(kLineStart);
  const bool torn = start != 0 && start != std::string_view::npos;
  if (torn) line.remove_prefix(start);
  if (auto parsed = parse(line); !parsed) return parsed;
  const bool starts = event_name() == "started";
  if (torn && !starts) return squall::Error{"the line is torn, but the incarnation goes on"};
  const auto seq = seq_in_incarnation(record_.root());
  if (!seq) return squall::Error{"seq does not follow inc"};
  const std::uint64_t expected = starts ? 1 : seq_ + 1;
  if (*seq != expected && !skipped) {
    return squall::Error{fmt::format("seq is {} and should be {}", *seq, expected)};
  }
  seq_ = *seq;
  if (starts) {
    if (auto parsed = parse_with(line, R"("cluster":"0000000000000000")"); !parsed) return parsed;
  }
  return decode(record_, event);
}

squall::Result<void> Format1Decoder::decode_line(std::string_view& line, bool /*skipped*/,
                                                 Operation& event) {
  if (auto parsed = parse(line); !parsed) return parsed;
  if (auto decoded = decode(record_, event); !decoded) return decoded;
  if (event.op == node::OpKind::get) estimate_attempts(event);
  return {};
}

// The limits of the traffic depend on the attempts of reads. The release of this format allowed a
// further one for each heartbeat interval that readers waited.
void Format1Decoder::estimate_attempts(Operation& operation) {
  if (operation.phase == Operation::Phase::invoke) {
    invoked_[operation.client] = operation.at;
    return;
  }
  const auto invoked = invoked_.find(operation.client);
  if (invoked == invoked_.end() || invoked->second < Time{} || operation.at < invoked->second) {
    return;
  }
  if (!heartbeat_interval_) heartbeat_interval_ = shortest_heartbeat_interval(folder_);
  waited_ += std::min(operation.at - invoked->second, Time::max() - waited_);
  operation.attempts += static_cast<std::uint64_t>(waited_ / *heartbeat_interval_);
  waited_ %= *heartbeat_interval_;
}

squall::Result<void> Format1Decoder::decode_line(std::string_view& line, bool /*skipped*/,
                                                 FaultEvent& event) {
  if (auto parsed = parse(line); !parsed) return parsed;
  if (event_name() == LogsClosed::kName) return unknown_event(event_name());
  if (event_name() == RunEnded::kName) {
    const auto lines = record_.root().field("history_lines").number();
    if (!lines) return squall::Error{"history_lines is not a number"};
    closed_ = LogsClosed{{{file_name(Where::kHistory), *lines}}};
  }
  if (auto decoded = decode(record_, event); !decoded) return decoded;
  // After run_ended, the orchestrator killed the nodes that did not stop.
  if (auto* exited = std::get_if<NodeExited>(&event.detail)) {
    exited->hung = closed_ && !exited->expected && exited->signal == SIGKILL;
  }
  return {};
}

squall::Result<void> Format1Decoder::decode_line(std::string_view& line, bool /*skipped*/,
                                                 NetworkEvent& event) {
  squall::Result<void> parsed = parse(line);
  if (parsed && (event_name() == "link_total" || event_name() == "network_total")) {
    parsed = parse_with(line, R"("duplicated":{"messages":0,"bytes":0})");
  }
  return parsed ? decode(record_, event) : parsed;
}

void Format1Run::on_fault(const FaultEvent& event) {
  const auto* fault = std::get_if<FaultStarted>(&event.detail);
  if (fault != nullptr && fault->fault == node::SlowDown::kName) had_slow_node_ = true;
  const auto* exited = std::get_if<NodeExited>(&event.detail);
  if (exited != nullptr && exited->exit_code == 0) {
    exited_.emplace(exited->node, exited->incarnation);
  }
}

void Format1Run::on_node(const NodeEvent& event) {
  if (std::holds_alternative<Stopped>(event.detail)) {
    stopped_.emplace(event.node, event.incarnation);
  }
}

std::string Format1Run::missing() const {
  for (const Process& process : exited_) {
    if (stopped_.contains(process)) continue;
    return fmt::format("{} (incarnation {}) stopped, but {} has no stopped line for it",
                       node::node_name(process.first), process.second,
                       file_name(file_of(process.first)));
  }
  return {};
}

}  // namespace evidence
