// SPDX-License-Identifier: Apache-2.0
// Reads run folders of format 1 as today's events. It differs from format 2 in this:
//
//   - A line has no checksum. Only a node numbers its lines, from 1 in each incarnation, with a
//     `seq` between `inc` and `mono_us`.
//   - There is no line logs_closed. run_ended has the number of lines of the history.
//   - A node logs no `cluster`; it reads as 0, as in the node's files of version 1.
//   - The totals of the network have no `duplicated`, because no fault made copies.
//   - The history has no `attempts`, and node_exited has no `hung`.
//   - A fault is logged when it is asked for, and a step in other words (Fact in format.h).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "orchestrator/evidence/events.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/json/json_record.h"
#include "proxy/wire/result.h"

namespace evidence {

// Of a folder that states no version. `first` is the first line of faults.jsonl, if that is JSON.
// Missing checksums do not suffice: a newer folder may have been stripped of them.
bool has_format_1(const RunFolder& folder, json::JsonValue first);

// Decodes the lines of one file.
class Format1Decoder {
 public:
  explicit Format1Decoder(RunFolder folder) : folder_(std::move(folder)) {}

  // Removes a torn line from the beginning of `line`. `skipped`: the lines before it are unknown.
  squall::Result<void> decode_line(std::string_view& line, bool skipped, NodeEvent& event);
  squall::Result<void> decode_line(std::string_view& line, bool skipped, Operation& event);
  squall::Result<void> decode_line(std::string_view& line, bool skipped, FaultEvent& event);
  squall::Result<void> decode_line(std::string_view& line, bool skipped, NetworkEvent& event);

  json::JsonValue line() const { return record_.root(); }  // the last that was decoded
  // Of faults.jsonl: the line logs_closed, as far as run_ended tells it; nullopt before run_ended.
  const std::optional<LogsClosed>& closed() const { return closed_; }

 private:
  squall::Result<void> parse(std::string_view line);
  squall::Result<void> parse_with(std::string_view line, std::string_view field);
  std::string_view event_name() const;
  void estimate_attempts(Operation& operation);

  RunFolder folder_;
  json::JsonRecord record_;
  std::uint64_t seq_ = 0;
  std::optional<LogsClosed> closed_;
  std::map<std::string, Time> invoked_;  // by client: its last read
  Time waited_{};                        // by readers, and not yet counted as an attempt
  std::optional<Time> heartbeat_interval_;
};

// What only the whole run shows.
class Format1Run {
 public:
  void on_fault(const FaultEvent& event);
  void on_node(const NodeEvent& event);
  // Names a node's log whose end is missing; empty if there is none. Without their numbers of
  // lines, only this shows it: a process that exits with code 0 has logged `stopped`.
  std::string missing() const;
  // A slow node stayed slow after fault_ended, until it had handled all that had piled up.
  bool had_slow_node() const { return had_slow_node_; }

 private:
  using Process = std::pair<NodeId, std::uint32_t>;
  std::set<Process> exited_;
  std::set<Process> stopped_;
  bool had_slow_node_ = false;
};

}  // namespace evidence
