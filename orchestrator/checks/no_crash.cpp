// SPDX-License-Identifier: Apache-2.0
// Nodes end only when the orchestrator kills or stops them, and never by a crash or a failed
// assertion, not even then. If somebody else ended a node, or its environment failed (disk full,
// address in use), the verdict is unknown. A node may stop on an injected error of its disk, and
// may refuse damaged files.
#include <csignal>

#include <fmt/format.h>

#include "node/protocol/crash_identity.h"
#include "node/protocol/exit_codes.h"
#include "node/protocol/rpc_texts.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kHung{"no_crash.hung", Rule::timing, "Robustness", "a node stops when it is asked to.",
                 by::kWipe | by::kDiskFault};

class NoCrash final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
      is_foreign_ = !started->is_squall_node();
    if (std::holds_alternative<evidence::NodeStarted>(event.detail)) ++starts_;
    if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail))
      on_exit(event, *exited);
  }

  Conclusion conclude(const Ending&) override {
    if (starts_ == 0) return {};
    const std::string unexpected = unexpected_ == 0 ? "none" : evidence::grouped(unexpected_);
    return having_seen(
        fmt::format("{}, {}, {} unexpected{}", evidence::count(starts_, "start"),
                    evidence::count(ends_, "end"), unexpected,
                    by_disks_ == 0 ? "" : fmt::format(", {} by disk faults", by_disks_)),
        environment_);
  }

 private:
  // After SIGTERM, servers end with the exit codes 0, 1 or 143, or raise a signal themselves.
  bool is_orderly(const evidence::NodeExited& exited) const {
    if (exited.signal == 0) return is_foreign_ || exited.exit_code == node::kStopped;
    if (is_foreign_) return node::ended_by_environment(exited.exit_code, exited.signal);
    return exited.signal == SIGKILL || exited.signal == SIGTERM;
  }

  void on_exit(const evidence::FaultEvent& event, const evidence::NodeExited& exited) {
    ++ends_;
    if (exited.expected && is_orderly(exited)) return;
    if (exited.reason.ends_with(node::kEndedInLivelock)) return;  // no_livelock reports it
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
    Violation violation{
        .broken = {kCrashed,
                   !exited.identity.empty()
                       ? exited.identity
                       : node::identity_in_old_run(exited.reason, exited.exit_code, exited.signal)},
        .account =
            fmt::format("No crash: {} ended {} with {}.", name,
                        exited.expected ? "while it was being stopped," : "unexpectedly,", how),
        .lines = {event.where},
        .seen = event.at,
        .nodes = {{exited.node, event.at}},
        .stopped_by = exited.disk,
        .server_said = exited.reason};
    if (exited.hung) {
      violation.broken = {kHung};
      violation.account =
          fmt::format("No crash: {} did not stop when asked to, and was killed.", name);
    }
    report(std::move(violation));
  }

  bool is_foreign_ = false;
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
