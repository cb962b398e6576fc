// SPDX-License-Identifier: Apache-2.0
// Collects everything that the page shows of a run, and writes it as the JSON object of
// docs/reference/report-data.md. The sentences are those of `squall logs`.
//
// A long run does not fit into a page. Faults, elections and the lines that prove a failure are
// always kept. The details (messages, operations, routine events) are kept for one span of time:
// that around the focus, or the end of the run.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/checks/servers/replicas.h"
#include "orchestrator/evidence/resources.h"
#include "orchestrator/replay/latency.h"
#include "orchestrator/report/html/message_table.h"
#include "orchestrator/report/html/node_picture.h"
#include "orchestrator/report/logs/narrator.h"
#include "orchestrator/report/logs/wire_roles.h"
#include "orchestrator/text/secrets.h"
#include "orchestrator/workloads/record.h"

namespace report {

struct PageOptions {
  std::size_t most_details = 5'000'000;   // rows; each needs about 170 bytes of memory
  std::optional<raft::Duration> focus{};  // default: the first wrong step
  bool plain = false;                     // never pack columns
};

class PageData {
 public:
  // `result` is the text of result.json; anything else than a JSON object means that there is none.
  PageData(std::string_view result, const PageOptions& options);

  // The first line that each check names.
  const std::set<evidence::Where>& wrong_steps() const { return wrong_steps_; }
  // Outside of this span of the run, only the orchestrator's events will be added.
  void limit_to(raft::Duration from, raft::Duration to);

  // Add the events in the order of their times.
  void add(const LogEvent& event);
  // The run has reached this time, even if nothing has happened.
  void extend_to(raft::Time now);
  // Sentences for the head of the page, see server_errors.h.
  void quote(std::vector<std::string> server_errors) { server_errors_ = std::move(server_errors); }
  // Tells the run from the other one of a comparison.
  void label(std::string folder) { folder_ = std::move(folder); }
  void plot(evidence::ResourceSamples resources) { resources_ = std::move(resources); }
  // Large tables are packed, so nobody can mask their texts in the result of json().
  void mask_tables(const Secrets& secrets);
  // `damage` names the logs that could not be read to their ends.
  std::string json(const std::vector<std::string>& damage = {}) const;

 private:
  struct EventRow {
    std::int64_t at = 0;
    std::int64_t message = -1;  // serial number
    std::int64_t took = -1;
    std::uint64_t term = 0;
    std::uint64_t log_index = 0;
    std::uint64_t commit_index = 0;
    std::uint32_t node = 0;
    std::uint32_t line = 0;
    std::uint32_t kind = 0;
    std::uint32_t terms = 0;
    raft::Role role = raft::Role::follower;
    std::uint8_t cause = 0;
    bool is_detail = true;
    std::string text;
  };
  struct OperationRow {
    std::int64_t at = 0;
    std::int64_t took = -1;
    std::int64_t waited = -1;  // for its client; -1: its latency is not measured
    std::int64_t log_index = -1;
    std::int64_t end_line = -1;
    std::uint64_t request = 0;
    std::uint64_t node = 0;  // that answered
    std::uint64_t sent_to = 0;
    std::uint32_t client = 0;
    std::uint32_t line = 0;
    evidence::Operation::Phase outcome = evidence::Operation::Phase::invoke;
    bool is_answered = false;
    bool is_detail = true;
    std::string text;
  };

  void on(const evidence::NodeEvent& event);
  void on(const evidence::Operation& event);
  void on(const evidence::NetworkEvent& event);
  void on(const evidence::FaultEvent& event);
  proxy::JsonLine begin_mark(const LogEvent& event);
  void record_workload(const LogEvent& event);
  void make_room();
  void write_events(proxy::JsonLine& json, bool packed) const;
  void write_operations(proxy::JsonLine& json, bool packed) const;
  void write_unsent(proxy::JsonLine& json) const;
  void write_terms(proxy::JsonLine& json) const;

  PageOptions options_;
  std::string result_ = "null";
  std::string folder_;
  std::vector<std::string> server_errors_;
  std::set<evidence::Where> proof_;        // the lines that the checks name
  std::set<evidence::Where> wrong_steps_;  // the first line of each
  WireRoles roles_;
  std::vector<replay::Unsent> unsent_;  // with the times of the page
  bool is_finishing_ = false;
  Narrator narrator_;
  std::optional<raft::Time> start_;
  std::int64_t now_ = 0;  // microseconds since the start, like all times here
  std::int64_t end_ = 0;
  std::int64_t details_from_ = 0;
  std::optional<std::int64_t> details_to_;
  std::int64_t limit_ = INT64_MAX;  // see limit_to()
  std::size_t kept_ = 0;            // rows before details_from_

  unsigned nodes_ = 0;
  std::vector<std::string> settings_;
  std::string system_;  // under test; empty for squall's own Raft
  std::map<raft::NodeId, NodePicture> pictures_;
  std::deque<EventRow> events_;
  std::deque<OperationRow> operations_;         // that have ended
  std::map<std::uint32_t, OperationRow> open_;  // by client
  MessageTable messages_;
  std::string marks_;  // JSON objects with commas between them
  evidence::ResourceSamples resources_;
  NameList kinds_;
  NameList clients_;
  workloads::Recorder workload_;
  checks::from_servers::ReplicaRecord replicas_;
  bool has_replicas_ = false;
};

}  // namespace report
