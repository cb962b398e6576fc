// SPDX-License-Identifier: Apache-2.0
// Liveness as clients see it: while all nodes run and no fault is in force, the workload does not
// wait long without any operation succeeding. squall cannot know which faults a foreign kind
// tolerates, so it asks nothing during a fault, or once the members have changed.
#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/client_rules.h"
#include "orchestrator/checks/clients/from_clients.h"

namespace checks::from_clients {
namespace {

class AnswersCome final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const bool was_calm = disturbances_.empty();
    std::visit([this](const auto& detail) { note(detail); }, event.detail);
    note_start_up(event);
    if (was_calm != disturbances_.empty()) changes_.push_back({event.at, was_calm ? 1 : -1});
    if (std::holds_alternative<evidence::AnsweredLate>(event.detail))
      changes_.push_back({event.at, 0, 0, true, event.where});
  }

  void on_node(const evidence::NodeEvent& event) override {
    if (std::holds_alternative<evidence::ConfigChanged>(event.detail))
      changes_.push_back({event.at, 1});
  }

  void on_operation(const evidence::Operation& event) override {
    using Phase = evidence::Operation::Phase;
    // Only the clients of the workload, c1 and so on, try every node.
    if (!event.client.starts_with('c') ||
        event.client.find_first_not_of("0123456789", 1) != std::string::npos)
      return;
    const bool served = event.phase == Phase::ok || event.error == node::ClientError::mismatch;
    changes_.push_back({event.at, 0, event.phase == Phase::invoke ? 1 : -1, served, event.where});
  }

 private:
  struct Change {
    raft::Time at{};
    int disturbances = 0;
    int open_operations = 0;
    bool served = false;
    evidence::Where where{};
  };

  void note(const evidence::FaultStarted& e) {
    if (e.traits().lasts()) disturbances_.insert("fault " + e.id);
  }
  void note(const evidence::FaultEnded& e) { disturbances_.erase("fault " + e.id); }
  // A server may refuse writes after an error of its disk, until it is restarted.
  void note(const evidence::DiskEvent& e) {
    if (e.report.effect == node::DiskEffect::failed || e.report.effect == node::DiskEffect::full)
      disturbances_.insert(node::node_name(e.node));
  }
  void note(const evidence::NodeExited& e) { disturbances_.insert(node::node_name(e.node)); }
  void note(const evidence::NodeReady& e) { disturbances_.erase(node::node_name(e.node)); }
  template <class Other>
  void note(const Other&) {}

  void note_start_up(const evidence::FaultEvent& event) {
    if (std::holds_alternative<evidence::RunStarted>(event.detail)) all_ready_ = event.at;
    const auto* outcome = std::get_if<evidence::Expectation>(&event.detail);
    if (outcome != nullptr && outcome->ends_forming()) first_step_ = event.at;
    if (first_step_) return;
    if (std::holds_alternative<evidence::NodeReady>(event.detail)) all_ready_ = event.at;
    if (std::holds_alternative<evidence::StepFired>(event.detail)) first_step_ = event.at;
  }

  Conclusion conclude(const Ending& ending) override {
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    const replay::ElectionSettings& settings = run().course().settings();
    if (settings.spread() < settings.heartbeat_interval) return {{}, {}, false};  // votes may split
    // Twice the ten timeouts of liveness.cpp, since clients must also find the leader. A server
    // that was slow to serve after its first start may be as slow after each other one.
    const raft::Duration start_up = first_step_.value_or(all_ready_) - all_ready_;
    const raft::Duration patience =
        20 * settings.longest_timeout + std::chrono::seconds(2) + 2 * start_up;
    std::stable_sort(changes_.begin(), changes_.end(),
                     [](const Change& a, const Change& b) { return a.at < b.at; });
    Change sum;
    raft::Duration waited{};
    raft::Duration longest{};
    std::optional<evidence::Where> overdue;  // the line at which this wait became too long
    for (const Change& change : changes_) {
      if (sum.disturbances == 0 && sum.open_operations > 0) waited += change.at - sum.at;
      longest = std::max(longest, waited);
      sum = {change.at, sum.disturbances + change.disturbances,
             sum.open_operations + change.open_operations};
      if (waited > patience && !overdue) overdue = change.where;
      const bool is_over = change.served || sum.disturbances > 0 || &change == &changes_.back();
      if (is_over && overdue) too_long(waited, patience, change.at, *std::exchange(overdue, {}));
      if (is_over) waited = {};
    }
    const bool served =
        std::any_of(changes_.begin(), changes_.end(), [](const Change& c) { return c.served; });
    if (!served || longest == raft::Duration{}) return {{}, {}, false};
    return having_seen(fmt::format("without a fault, clients waited at most {:.1f} s",
                                   std::chrono::duration<double>(longest).count()));
  }

  void too_long(raft::Duration waited, raft::Duration patience, raft::Time end,
                evidence::Where line) {
    const std::string message = fmt::format(
        "Availability (section 2): a cluster works as long as a majority of its servers can "
        "communicate. For {:.1f} s no operation succeeded, although all nodes ran without a fault.",
        std::chrono::duration<double>(waited).count());
    report({.broken = {std::string(rules::kUnavailable)},
            .account = message,
            .lines = {line},
            .seen = end,
            .late = Timing{end - waited, waited - patience}});
  }

  std::set<std::string> disturbances_;  // faults in force, and nodes that are down
  std::vector<Change> changes_;
  raft::Time all_ready_{};
  std::optional<raft::Time> first_step_;
};

}  // namespace

std::unique_ptr<Check> liveness() {
  return std::make_unique<AnswersCome>();
}

}  // namespace checks::from_clients
