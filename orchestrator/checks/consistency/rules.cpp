// SPDX-License-Identifier: Apache-2.0
// The faults in faults.jsonl are those that the proxy carried out. `liveness` relies on that: an
// invented partition would excuse a cluster, and a missing one would accuse it.
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/consistency/comparison.h"

namespace checks {
namespace {

class RuleComparison final : public Comparison {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
      on_start(event, *started);
    } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
      Fault& fault = faults_[ended->id];
      if (!std::exchange(fault.open, false))
        contradiction(event.where, "this fault is not in effect");
      fault.ended = event.at;
    } else if (std::holds_alternative<evidence::Converged>(event.detail)) {
      converged_ = true;
    }
  }
  void on_network(const evidence::NetworkEvent& event) override {
    if (const auto* added = std::get_if<evidence::RuleAdded>(&event.detail)) {
      faults_[added->rule].added.push_back({event.at, event.where});
    }
    const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
    if (!message || message->rule.empty()) return;
    Fault& fault = faults_[message->rule];
    if (fault.added.empty()) contradiction(event.where, "the proxy has no such rule");
    fault.acted = true;
    if (message->reason == "loss" || message->reason == "partition")
      fault.last_drop = {event.at, event.where};
    if (message->reason == "partition")
      fault.dropped_on.try_emplace({message->src.value, message->dst.value}, event.where);
  }

 private:
  using Ends = std::pair<std::uint64_t, std::uint64_t>;  // of a link
  struct Line {
    raft::Time at{};
    evidence::Where where;
  };
  struct Fault {  // all faults with one id
    bool open = false;
    evidence::Where healable;   // the last start that needs an end; a kill has none
    std::vector<Line> started;  // those of the network
    raft::Time ended{};
    std::set<Ends> cut;
    // According to the proxy.
    std::vector<Line> added;
    bool acted = false;
    Line last_drop;
    std::map<Ends, evidence::Where> dropped_on;
  };

  void on_start(const evidence::FaultEvent& event, const evidence::FaultStarted& started) {
    Fault& fault = faults_[started.id];
    fault.open = true;
    if (started.rule || started.machine) fault.healable = event.where;
    if (!started.rule) return;
    fault.started.push_back({event.at, event.where});
    for (const proxy::Link& link : started.cut())
      fault.cut.emplace(static_cast<std::uint64_t>(link.src), static_cast<std::uint64_t>(link.dst));
  }

  void conclude() override {
    for (const auto& [id, fault] : faults_) {
      for (std::size_t i = 0; i < fault.started.size(); ++i) {
        if (i < fault.added.size() && fault.added[i].at <= fault.started[i].at) continue;
        contradiction(fault.started[i].where,
                      fmt::format("the proxy had not added the rule '{}'", id));
      }
      // A run that ends early does not wait until the proxy confirms a rule.
      if (fault.added.size() == fault.started.size()) {
        compare_effect(id, fault);
      } else if (converged_ && fault.acted && !fault.added.empty()) {
        contradiction(fault.added.back().where,
                      fmt::format("faults.jsonl lacks a start of '{}'", id));
      }
    }
  }

  void compare_effect(const std::string& id, const Fault& fault) {
    if (fault.healable.line == 0) return;
    if (fault.open && converged_) {
      contradiction(fault.healable, fmt::format("all faults were healed, but '{}' has no end", id));
    }
    if (!fault.open && fault.last_drop.at > fault.ended) {
      contradiction(fault.last_drop.where, fmt::format("'{}' drops a message after its end", id));
    }
    for (const auto& [link, where] : fault.dropped_on)
      if (!fault.cut.contains(link))
        contradiction(where, fmt::format("'{}' does not cut this link", id));
  }

  std::map<std::string, Fault> faults_;
  bool converged_ = false;
};

}  // namespace

std::unique_ptr<Comparison> compare_rules() {
  return std::make_unique<RuleComparison>();
}

}  // namespace checks
