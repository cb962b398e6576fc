// SPDX-License-Identifier: Apache-2.0
// Liveness as clients see it: while all nodes run and no fault is in force, the workload does not
// wait long without any operation succeeding. squall cannot know which faults a foreign kind
// tolerates, so it asks nothing during a fault, or once the members have changed.
#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/clients/from_clients.h"

namespace checks::from_clients {
namespace {

const Rule kUnavailable{"liveness.unavailable", Rule::timing, "Section 2",
                        "the cluster serves clients while no fault is in force."};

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

  // The newer half stays, because a line of another file may still fall between those changes.
  void settle(const replay::Horizon& /*horizon*/) override { follow(changes_.size() / 2); }

 private:
  struct LongWait {
    raft::Duration length{};
    raft::Time end{};
    evidence::Where overdue;  // the line at which it became too long
  };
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
    follow(changes_.size());
    end_wait();
    for (const LongWait& wait : long_waits_)
      if (wait.length > patience()) too_long(wait.length, patience(), wait.end, wait.overdue);
    if (!sum_.served || longest_ == raft::Duration{}) return {{}, {}, false};
    return having_seen(fmt::format("without a fault, clients waited at most {:.1f} s",
                                   std::chrono::duration<double>(longest_).count()));
  }

  // Twice the ten timeouts of liveness.cpp, since clients must also find the leader. A server
  // that was slow to serve after its first start may be as slow after each other one.
  raft::Duration patience() const {
    const raft::Duration start_up = first_step_.value_or(all_ready_) - all_ready_;
    return 20 * run().course().settings().longest_timeout + std::chrono::seconds(2) + 2 * start_up;
  }

  // Measures the waits in the earliest `count` changes, and removes those.
  void follow(std::size_t count) {
    std::ranges::stable_sort(changes_, {}, &Change::at);
    const raft::Duration limit = patience();
    for (const Change& change : std::span(changes_).first(count)) {
      if (sum_.disturbances == 0 && sum_.open_operations > 0) waited_ += change.at - sum_.at;
      longest_ = std::max(longest_, waited_);
      sum_ = {change.at, sum_.disturbances + change.disturbances,
              sum_.open_operations + change.open_operations, sum_.served || change.served};
      if (waited_ > limit && !overdue_) overdue_ = change.where;
      if (change.served || sum_.disturbances > 0) end_wait();
    }
    changes_.erase(changes_.begin(), changes_.begin() + static_cast<std::ptrdiff_t>(count));
  }

  void end_wait() {
    if (overdue_) long_waits_.push_back({waited_, sum_.at, *overdue_});
    overdue_.reset();
    waited_ = {};
  }

  void too_long(raft::Duration waited, raft::Duration patience, raft::Time end,
                evidence::Where line) {
    const std::string message = fmt::format(
        "Availability (section 2): a cluster works as long as a majority of its servers can "
        "communicate. For {:.1f} s no operation succeeded, although all nodes ran without a fault.",
        std::chrono::duration<double>(waited).count());
    report({.broken = {kUnavailable},
            .account = message,
            .lines = {line},
            .seen = end,
            .late = Timing{end - waited, waited - patience}});
  }

  std::set<std::string> disturbances_;  // faults in force, and nodes that are down
  std::vector<Change> changes_;
  Change sum_;  // of the changes that follow() has removed
  raft::Duration waited_{};
  raft::Duration longest_{};
  std::optional<evidence::Where> overdue_;
  std::vector<LongWait> long_waits_;
  raft::Time all_ready_{};
  std::optional<raft::Time> first_step_;
};

}  // namespace

std::unique_ptr<Check> liveness() {
  return std::make_unique<AnswersCome>();
}

}  // namespace checks::from_clients
