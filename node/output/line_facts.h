// SPDX-License-Identifier: Apache-2.0
// What a `printed` line of a node's log means. A host logs its own remarks among the output of its
// program. The text of a line is for people, and a program can print any text, so checks and
// reports read these facts instead.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace node {

enum class LineType : std::uint8_t {
  output,  // of a server, a program or one of a kind's commands

  // Remarks of the host.
  remark,             // one without further facts
  livelock,           // `detail` describes it
  connections_reset,  // the fault `reset` has closed `number` connections
  listens,            // at the address `detail`, on the port `number`
  dialed,             // the same
  looked_up,          // the name `detail`
  stuck,              // the program's report of this name. `detail` is empty once it has recovered
  note,               // the program's report of this name

  // Lines about a server's driver.
  driver_output,
  driver_error,           // `detail` is the error, and `subject` the client, if any
  driver_errors_omitted,  // the log lacks some lines of the type above

  // The lab's shim traces the clerk's operation `subject`. `detail` describes the step.
  trace,           // a step without further facts
  trace_call,      // the clerk calls `peer`
  trace_start,     // Start returns the index `number`
  trace_delivery,  // applyCh delivers the index that Start returned
  trace_return,    // the clerk's method returns

  repeated_delivery  // the lab's Raft delivers an index that it has passed already
};

constexpr std::array<std::string_view, 18> words_of(LineType) {
  return {"output",       "remark",           "livelock",     "connections_reset",
          "listens",      "dialed",           "looked_up",    "stuck",
          "note",         "driver_output",    "driver_error", "driver_errors_omitted",
          "trace",        "trace_call",       "trace_start",  "trace_delivery",
          "trace_return", "repeated_delivery"};
}

// The lab's shim appends the facts of its lines on stderr as a JSON object that begins like this.
inline constexpr std::string_view kFactsSuffix = "\t{\"squall\":";

struct LineFacts {
  LineType type = LineType::output;
  std::string subject{};
  std::string detail{};
  raft::NodeId peer{};
  std::uint64_t number = 0;

  bool is_of_host() const { return LineType::remark <= type && type <= LineType::note; }
  bool is_of_driver() const {
    return LineType::driver_output <= type && type <= LineType::driver_errors_omitted;
  }
  bool is_trace() const { return LineType::trace <= type && type <= LineType::trace_return; }
  friend bool operator==(const LineFacts&, const LineFacts&) = default;
};

}  // namespace node
