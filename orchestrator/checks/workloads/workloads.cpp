// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/workloads/workloads.h"

#include <utility>

#include "orchestrator/checks/workloads/findings.h"
#include "orchestrator/checks/workloads/record.h"

namespace checks::workloads {
namespace {

// It never stops a run, since only the whole run tells how much was lost.
class OfWorkload final : public Check {
 public:
  explicit OfWorkload(Decision decide) : decide_(decide) {}

  void on_operation(const evidence::Operation& event) override { recorder_.on_operation(event); }
  void on_fault(const evidence::FaultEvent& event) override { recorder_.on_fault(event); }
  void on_node(const evidence::NodeEvent& event) override { recorder_.on_node(event); }
  void on_network(const evidence::NetworkEvent& event) override { recorder_.on_network(event); }

 private:
  Conclusion conclude(const Ending& ending) override {
    const Record& record = recorder_.record();
    if (!record.unreadable.empty()) return cannot_tell(record.unreadable);
    Findings findings = decide_(record);
    // A missing line may be the write of an element, the release of a lock, or an excusing fault.
    if (!findings.violation.empty() && !ending.whole) {
      findings.unknown = "The evidence is incomplete, so it is unknown whether this happened: " +
                         findings.violation;
    } else if (!findings.violation.empty()) {
      violated(std::move(findings.violation), std::move(findings.lines));
    }
    return {std::move(findings.saw), std::move(findings.unknown), true,
            std::move(findings.documented)};
  }

  Decision decide_;
  Recorder recorder_;
};

}  // namespace

std::unique_ptr<Check> set() {
  return std::make_unique<OfWorkload>(decide_set);
}
std::unique_ptr<Check> transactions() {
  return std::make_unique<OfWorkload>(decide_transactions);
}
std::unique_ptr<Check> locks() {
  return std::make_unique<OfWorkload>(decide_locks);
}
std::unique_ptr<Check> watch() {
  return std::make_unique<OfWorkload>(decide_watch);
}

}  // namespace checks::workloads
