// SPDX-License-Identifier: Apache-2.0
// Who led when, and how each leader's time ended.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/fault_victims.h"
#include "orchestrator/report/logs/wire_roles.h"
#include "proxy/wire/json.h"

namespace report {

// All times count from the start of the run.
struct Tenure {
  raft::NodeId node;
  raft::Term term;  // 0: the kind does not say
  raft::Duration from{};
  std::string_view source;  // of `from`: "log", "wire", or "poll", which comes later
  evidence::Where where{};

  // The first of its own end and the start of the next leader. Nothing if it led to the end.
  std::optional<raft::Duration> to{};
  // "replaced", "stepped_down", "maintained", "exited", or how a fault has ended its process.
  std::string_view end{};
  raft::NodeId successor{};                    // if it was replaced
  std::optional<raft::Duration> noticed_at{};  // then: when it was first seen not to lead

  struct Fault {
    raft::Duration at{};
    std::string text;
  };
  std::vector<Fault> faults{};  // that were in force on it at `to`
  raft::NodeId transfer_to{};   // the receiver of its last TimeoutNow
  raft::Duration transfer_at{};
  std::optional<raft::Duration> terminated_at{};  // by SIGTERM, after which it may still lead

  // Whole sentences, each after a space, on the faults and the transfer.
  std::string circumstances() const;
  std::string text() const;
  void add_fields(proxy::JsonLine& json) const;
};

class Tenures {
 public:
  // Call it with all events, in the order of their times.
  void on_event(const LogEvent& event, raft::Duration at);
  // In the order of their starts. Of a server with several groups, the polled one.
  const std::vector<Tenure>& all() const { return all_; }

 private:
  struct Active {
    Tenure::Fault fault;
    FaultVictims::Nodes victims;
    bool is_action = false;
  };

  void on_fault(const evidence::FaultEvent& event, raft::Duration at);
  void on_node(const evidence::NodeEvent& event, raft::Duration at);
  void on_role(const evidence::NodeEvent& event, std::string_view reason, raft::Duration at);
  void begin(const Tenure& tenure);
  void end(raft::NodeId node, std::string_view how, raft::Duration at);
  void close(Tenure& tenure, std::string_view how, raft::Duration at) const;

  WireRoles roles_;
  FaultVictims victims_;
  std::vector<Tenure> all_;
  std::map<raft::NodeId, std::size_t> believers_;  // in all_: they act as leaders
  std::map<std::string, Active> active_;           // by the id of the fault
  std::map<raft::NodeId, raft::Duration> terminated_at_;
  bool is_over_ = false;
  bool is_polled_ = false;
  bool has_roles_on_wire_ = false;
};

}  // namespace report
