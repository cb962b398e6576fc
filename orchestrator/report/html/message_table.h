// SPDX-License-Identifier: Apache-2.0
// One row for each message between nodes, joined from two sources: the proxy logs when it was sent
// and what became of it, the receiver logs its fields if it had an effect.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/report/html/names.h"

namespace report {

class MessageTable {
 public:
  // Times are microseconds since the run began, and never decrease.
  void on_network(std::int64_t at, const std::string& event, const std::string& type,
                  const evidence::MessageEvent& message);
  // Returns the message's serial number. Adds the message if the proxy has not logged it.
  std::int64_t on_received(std::int64_t at, raft::NodeId node, const evidence::MessageCause& cause);
  // A server's message counts as lost until its receiver logs it. Returns its serial number, or -1.
  std::int64_t on_wire(std::int64_t at, const evidence::NodeEvent& event,
                       const evidence::OnWire& wire);
  void forget_before(std::int64_t at);

  // -1 for -1, and for a forgotten message.
  std::int64_t row_of(std::int64_t serial) const {
    return serial < forgotten_ ? -1 : serial - forgotten_;
  }
  std::size_t size() const { return rows_.size(); }
  void write(proxy::JsonLine& json, bool packed) const;

 private:
  using Id = std::array<std::uint64_t, 4>;  // sender, incarnation, number, copy
  struct Hash {
    std::size_t operator()(const Id& id) const {
      return ((id[3] * 131 + id[1]) * 131 + id[0]) * 1'000'003 + id[2];
    }
  };
  struct Row {  // -1: unknown
    Id id{};
    std::int64_t at = 0;
    std::int64_t took = 0;
    std::int64_t term = -1;
    std::int64_t log_index = -1;
    std::int64_t log_term = -1;
    std::int64_t commit_index = -1;
    std::int32_t entries = -1;
    std::uint32_t dst = 0;
    std::uint32_t type = 0;
    std::uint32_t fate = 0;
    std::int8_t granted = -1;
    bool received = false;
  };
  using Fate = std::array<std::string, 3>;  // event, reason, rule

  // Adds the row if it is missing.
  std::int64_t serial_of(const Id& id, std::int64_t at, raft::NodeId dst);
  Row& row(std::int64_t serial) { return rows_[static_cast<std::size_t>(serial - forgotten_)]; }
  std::uint32_t number_of(const Fate& fate);
  // Copies the fields into the row, and returns the name of the type.
  static const char* read_fields(const evidence::MessageCause& cause, Row& to);

  std::deque<Row> rows_;
  std::int64_t forgotten_ = 0;
  std::unordered_map<Id, std::int64_t, Hash> serials_;
  std::unordered_map<Id, std::int64_t, Hash> under_way_;  // by sender, connection, number, receiver
  NameList types_;
  std::vector<Fate> fates_{Fate{"delivered", "", ""}};
};

}  // namespace report
