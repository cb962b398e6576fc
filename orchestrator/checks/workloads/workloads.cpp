// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/workloads/workloads.h"

#include "orchestrator/checks/workloads/analysis.h"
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

 private:
  Conclusion conclude(const Ending&) override {
    const Record& record = recorder_.record();
    if (!record.unreadable.empty()) return cannot_tell(record.unreadable);
    return decide_(record, model()).findings;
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
