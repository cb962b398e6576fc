// SPDX-License-Identifier: Apache-2.0
// Nodes end only when the orchestrator kills or stops them, and never by a crash or a failed
// assertion, not even then. If somebody else ended a node, or its environment failed (disk full,
// address in use), the verdict is unknown. A node may stop on an injected error of its disk, and
// may refuse damaged files.
#include <algorithm>
#include <csignal>

#include <fmt/format.h>

#include "node/protocol/exit_codes.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/liveness/obligations.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kHungAtStart{"no_crash.hung_at_start", Rule::timing, "Recovery (section 2)",
                        "a server gets ready after a restart.",
                        by::kWipe | by::kSlowNode | by::kOwnDamage | by::kAbsentPeer};

const Rule kNeedlessExit{"no_crash.needless_exit", Rule::timing, "The kind",
                         "a server does not exit by design while the whole cluster is healthy.",
                         by::kWipe | by::kOwnDamage};

// The runtimes of Go and Java catch the signal, and name it in their report of the crash.
bool is_memory_fault(const evidence::NodeExited& exited) {
  return exited.signal == SIGSEGV || exited.signal == SIGILL || exited.signal == SIGFPE ||
         exited.reason.find("SIGSEGV") != std::string::npos ||
         exited.reason.find("nil pointer dereference") != std::string::npos;
}

class NoCrash final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
      is_foreign_ = !started->is_squall_node();
    if (std::holds_alternative<evidence::NodeStarted>(event.detail)) ++starts_;
    if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail))
      on_exit(event, *exited);
    if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail))
      killed_at_[killed->node] = event.at;
    if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail))
      killed_at_.erase(started->node);
    report_overdue("no_crash", event);
  }

  void on_node(const evidence::NodeEvent& event) override {
    if (std::holds_alternative<evidence::Started>(event.detail)) started_at_[event.node] = event.at;
    const auto* noticed = std::get_if<evidence::Noticed>(&event.detail);
    if (noticed == nullptr) return;
    if (noticed->what == node::Notice::exited_by_design)
      planned_exits_.push_back({event.node, event.at, event.where});
    if (noticed->what != node::Notice::stuck_starting) return;
    const raft::Time since = started_at_[event.node];
    report({.broken = {kHungAtStart},
            .account = fmt::format(
                "{} But {}{} (incarnation {}) was not ready within its kind's `ready` timeout.",
                kHungAtStart.with_source(),
                noticed->process.empty() ? "" : fmt::format("the process {} of ", noticed->process),
                node::node_name(event.node), event.incarnation),
            .lines = {event.where},
            .seen = event.at,
            .nodes = {{event.node, event.at}},
            .late = Timing{since, (event.at - since) / 2}});
  }

  Conclusion conclude(const Ending&) override {
    if (starts_ == 0) return {};
    judge_planned_exits();
    ledger().count(kCrashed, starts_);
    ledger().count(kHung, ends_);
    ledger().count(kNeedlessExit, planned_exits_.size());
    const std::string unexpected = unexpected_ == 0 ? "none" : evidence::grouped(unexpected_);
    return having_seen(
        fmt::format(
            "{}, {}, {} unexpected{}{}", evidence::count(starts_, "start"),
            evidence::count(ends_, "end"), unexpected,
            by_disks_ == 0 ? "" : fmt::format(", {} by disk faults", by_disks_),
            planned_exits_.empty() ? "" : fmt::format(", {} by design", planned_exits_.size())),
        environment_);
  }

 private:
  struct PlannedExit {
    raft::NodeId node;
    raft::Time at{};
    evidence::Where where;
  };

  // Otherwise a server in a crash loop would pass, if its kind has no driver.
  void judge_planned_exits() {
    if (planned_exits_.empty()) return;
    std::ranges::stable_sort(planned_exits_, {}, &PlannedExit::at);
    for (const Obligation& owed : obligations_in(run())) {
      const raft::Time due = owed.from + run().incidents().grace();
      const auto late = std::ranges::upper_bound(planned_exits_, due, {}, &PlannedExit::at);
      if (!owed.is_of_all || late == planned_exits_.end() || late->at > owed.to) continue;
      report({.broken = {kNeedlessExit},
              .account = fmt::format(
                  "{} But {} did, although all nodes had been healthy and connected since {}.",
                  kNeedlessExit.with_source(), node::node_name(late->node),
                  run().incidents().clock(owed.from)),
              .lines = {late->where},
              .seen = late->at,
              .nodes = {{late->node, late->at}},
              .late = Timing{owed.from, late->at - due}});
    }
  }

  // After SIGTERM, servers end with the exit codes 0, 1 or 143, or raise a signal themselves.
  bool is_orderly(const evidence::NodeExited& exited) const {
    if (is_foreign_ && (exited.hung || exited.crashed)) return false;
    if (exited.signal == 0) return is_foreign_ || exited.exit_code == node::kStopped;
    if (is_foreign_) return node::ended_by_environment(exited.exit_code, exited.signal);
    return exited.signal == SIGKILL || exited.signal == SIGTERM;
  }

  void on_exit(const evidence::FaultEvent& event, const evidence::NodeExited& exited) {
    ++ends_;
    if (exited.expected && is_orderly(exited)) return;
    if (exited.in_livelock) return;  // no_livelock reports it
    ++(exited.disk == node::DiskExcuse::none ? unexpected_ : by_disks_);
    const std::string name =
        fmt::format("{} (incarnation {})", node::node_name(exited.node), exited.incarnation);
    const std::string how =
        fmt::format("{}{}{}", evidence::how_ended(exited.exit_code, exited.signal),
                    exited.reason.empty() ? "" : ": ", exited.reason);
    const bool is_by_environment = !exited.expected && !exited.crashed &&
                                   exited.disk == node::DiskExcuse::none &&
                                   node::ended_by_environment(exited.exit_code, exited.signal);
    if (is_by_environment && !exited.hung) {
      environment_ = fmt::format("{} was ended by its environment, with {}", name, how);
      return;
    }
    Violation violation{.broken = {kCrashed, exited.identity},
                        .account = fmt::format(
                            "No crash: {} ended {} with {}.", name,
                            exited.expected ? "while it was being stopped," : "unexpectedly,", how),
                        .lines = {event.where},
                        .seen = event.at,
                        .nodes = {{exited.node, event.at}},
                        .stopped_by = exited.disk,
                        .is_memory_fault = is_memory_fault(exited)};
    if (exited.hung) {
      violation.broken = {kHung};
      const raft::Time since = killed_at_.try_emplace(exited.node, event.at).first->second;
      if (exited.expected) violation.late = Timing{since, (event.at - since) / 2};
      violation.account =
          fmt::format("No crash: {} did not stop when asked to, and was killed.", name);
    }
    report(std::move(violation));
  }

  bool is_foreign_ = false;
  std::map<raft::NodeId, raft::Time> started_at_;
  std::map<raft::NodeId, raft::Time> killed_at_;
  std::vector<PlannedExit> planned_exits_;
  std::uint64_t starts_ = 0;
  std::uint64_t ends_ = 0;
  std::uint64_t unexpected_ = 0;
  std::uint64_t by_disks_ = 0;
  std::string environment_;
};

}  // namespace

std::unique_ptr<Check> no_crash() {
  return std::make_unique<NoCrash>();
}

}  // namespace checks
