// SPDX-License-Identifier: Apache-2.0
// What the checks of the workloads know of a run: the clients' calls and the incidents.
// The checks decide at the end, so the order between the files of the run does not matter.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/events.h"
#include "orchestrator/history/models/transactions.h"
#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/incidents.h"

namespace workloads {

using checks::Write;

// A line of the history. The lines give the order of calls; the times give only durations.
struct Moment {
  raft::Time at{};
  std::uint32_t line = 0;

  evidence::Where where() const { return {evidence::Where::kHistory, line}; }
};

// An operation of a client, with its outcome.
struct Call {
  using Outcome = evidence::Operation::Phase;

  node::OpKind op = node::OpKind::get;
  std::string client;
  std::uint64_t number = 0;
  std::string key;
  Moment began;
  Moment ended;  // equals `began` if the history has no outcome
  Outcome outcome = Outcome::info;
  bool refused = false;  // the server said no, as opposed to an error
  raft::NodeId node{};
  node::RequestFields asked{};  // `value` is also that of a put
  node::ReplyFields reply{};
  // Reads repeat the same elements again and again, so sets and lists have numbers in place of the
  // texts of `asked` and `reply`. They index Record::keys and Record::elements.
  std::vector<std::uint32_t> elements{};  // the one of an add, or those of a read_set
  std::vector<linearizability::Transaction::Step> steps{};
  // Of a watch: all its events, if one is a progress notification. `reply` has only the changes.
  std::vector<node::WatchEvent> notified{};

  bool ok() const { return outcome == Outcome::ok; }
  bool failed() const { return outcome == Outcome::fail; }
  // It had its outcome before the other one began.
  bool precedes(const Call& other) const {
    return outcome != Outcome::info && ended.line < other.began.line;
  }
  // The client of the finish made it.
  bool is_final() const { return client == "final"; }
  Write as_write() const { return {began.at, node}; }
  std::string name() const;  // "c1/7"
};

// A delete has no value that could tell it from others. So the record gives one to its event, and
// to its call if that is acknowledged.
std::string value_of_delete(std::int64_t revision);

// Interns strings, with ids from 0.
class Numbering {
 public:
  std::uint32_t number_of(const std::string& text);
  const std::vector<std::string>& texts() const { return texts_; }

 private:
  std::unordered_map<std::string, std::uint32_t> numbers_;
  std::vector<std::string> texts_;
};

struct Record {
  std::string workload;
  std::vector<Call> calls;  // in invocation order
  Numbering keys;
  Numbering elements;
  std::string unreadable;  // the first request or reply that makes no sense; empty if there is none
  replay::Incidents incidents;
  bool converged = false;

  // "4.120 s", since the beginning of the run.
  std::string clock(raft::Time at) const { return incidents.clock(at, 3); }
};

class Recorder final : public evidence::Observer {
 public:
  void on_operation(const evidence::Operation& event) override;
  void on_fault(const evidence::FaultEvent& event) override;
  void on_node(const evidence::NodeEvent& event) override;

  const Record& record() const { return record_; }

 private:
  void invoke(const evidence::Operation& event);
  void complete(const evidence::Operation& event, Call& call);
  void note_unreadable(const Call& call, std::string_view part, std::string_view problem);
  std::vector<linearizability::Transaction::Step> numbered(const std::vector<node::TxnStep>& steps,
                                                           bool answered);

  Record record_;
  std::map<std::string, std::size_t> open_calls_;  // by client
};

}  // namespace workloads
