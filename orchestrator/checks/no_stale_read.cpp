// SPDX-License-Identifier: Apache-2.0
// A read sees every operation that was acknowledged, to any client, before the read was invoked:
// "Linearizable reads must not return stale data" (section 8). Every answer has a log index: that
// of the operation's entry, or that of the state that the read saw. So comparing indexes is enough,
// and the check finds a stale read as soon as it returns. In the same way a write must have a
// higher index than all operations acknowledged before it was invoked.
#include <unordered_map>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/log_in_real_time.h"

namespace checks {
namespace {

const Rule kOldState{"no_stale_read.old_state", Rule::safety, "Section 8",
                     "an operation sees every one that was acknowledged before it began."};

constexpr const char* kReads =
    "Read-only operations (section 8): reads must not return stale data, so a read sees all "
    "operations that were acknowledged before it was invoked.";
constexpr const char* kMutations =
    "Linearizable semantics (section 8): an operation comes after all operations in the log that "
    "were acknowledged before it was invoked.";

class NoStaleRead final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail);
    if (fault && fault->traits().impact == squall::NodeImpact::wrong_clock)
      clock_fault_ = fault->id;
  }
  void on_node(const evidence::NodeEvent& event) override {
    const auto* started = std::get_if<evidence::Started>(&event.detail);
    if (started && started->protocol)
      leases_ = started->protocol->reads == evidence::Protocol::Reads::lease;
  }

  void on_operation(const evidence::Operation& operation) override {
    if (operation.phase == evidence::Operation::Phase::invoke) {
      invoked_[operation.client] = log_.newest();
      return;
    }
    if (operation.phase != evidence::Operation::Phase::ok || !operation.log_index) return;
    const replay::LogInRealTime::Acknowledged& before = invoked_[operation.client];
    const bool read = operation.op == node::OpKind::get;
    const bool in_order = log_.answered(
        before, {*operation.log_index, operation.client, operation.request, operation.where},
        !read);
    if (read) ++reads_;
    if (in_order) return;
    const std::string name = evidence::request_name(operation.client, operation.request);
    violated({kOldState},
             fmt::format("{} {} was answered by {} {} {}, but {} at index {} had been acknowledged "
                         "before {} was invoked.",
                         read ? kReads : kMutations, name, evidence::name_of_node(operation.node),
                         read ? "from the state after index" : "as the entry at index",
                         operation.log_index->value,
                         evidence::request_name(before.client, before.request), before.index.value,
                         name) +
                 (read ? hint() : ""),
             {operation.where, before.where});
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion;
    ledger().count(kOldState, reads_);
    conclusion.applies = reads_ > 0;
    if (reads_ > 0) conclusion.saw = fmt::format("{} checked", evidence::count(reads_, "read"));
    return conclusion;
  }

 private:
  std::string hint() const {
    if (!leases_ || clock_fault_.empty()) return {};
    return fmt::format(" Leases are safe only within max_clock_drift, and '{}' changed a clock.",
                       clock_fault_);
  }

  bool leases_ = false;
  std::string clock_fault_;  // the id of the latest one
  replay::LogInRealTime log_;
  // By client: the newest acknowledged operation when the client invoked its own.
  std::unordered_map<std::string, replay::LogInRealTime::Acknowledged> invoked_;
  std::uint64_t reads_ = 0;
};

}  // namespace

std::unique_ptr<Check> no_stale_read() {
  return std::make_unique<NoStaleRead>();
}

}  // namespace checks
