// SPDX-License-Identifier: Apache-2.0
// A run begins, takes its steps, finishes and ends, once and in this order. Its clients work in
// between, and the history has the answer to each probe.
#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/consistency/comparison.h"

namespace checks {
namespace {

class CourseComparison final : public Comparison {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (stage_ < Stage::ended) keep_order(last_fault_, event.at, event.where);
    std::visit([&](const auto& detail) { on_event(event, detail); }, event.detail);
  }
  void on_operation(const evidence::Operation& operation) override {
    keep_order(last_operation_, operation.at, operation.where);
    if (!first_operation_) first_operation_ = last_operation_;
    if (operation.log_index && operation.client == "probe") answered_.insert(*operation.log_index);
  }

 private:
  enum class Stage : std::uint8_t { none, started, finishing, converged, ended };
  struct Line {
    raft::Time at{};
    evidence::Where where;
  };

  void keep_order(Line& last, raft::Time at, evidence::Where where) {
    if (at < last.at) contradiction(where, "mono_us goes back");
    last = {at, where};
  }
  void move(const evidence::FaultEvent& event, Stage from, Stage to) {
    if (stage_ != from)
      contradiction(event.where, fmt::format("{} can't follow the lines before it", event.name));
    stage_ = to;
  }

  void on_event(const evidence::FaultEvent& event, const evidence::RunStarted&) {
    move(event, Stage::none, Stage::started);
    began_ = event.at;
  }
  void on_event(const evidence::FaultEvent& event, const evidence::StepFired& step) {
    move(event, Stage::started, Stage::started);
    steps_.insert(step.number);
  }
  void on_event(const evidence::FaultEvent& event, const evidence::TargetResolved& target) {
    of_step(event, target.number);
  }
  void on_event(const evidence::FaultEvent& event, const evidence::Expectation& expectation) {
    of_step(event, expectation.number);
  }
  void on_event(const evidence::FaultEvent& event, const evidence::Finishing& finishing) {
    move(event, Stage::started, finishing.converge ? Stage::finishing : Stage::converged);
  }
  void on_event(const evidence::FaultEvent& event, const evidence::ProbeCommitted& probe) {
    move(event, Stage::finishing, Stage::finishing);
    if (probe.log_index != raft::Index{}) probes_.emplace(probe.log_index, event.where);
  }
  void on_event(const evidence::FaultEvent& event, const evidence::Converged&) {
    move(event, Stage::finishing, Stage::converged);
  }
  void on_event(const evidence::FaultEvent& event, const evidence::RunEnded&) {
    if (stage_ == Stage::ended) contradiction(event.where, "the run ends twice");
    stage_ = Stage::ended;
  }
  template <class Other>
  void on_event(const evidence::FaultEvent&, const Other&) {}

  void of_step(const evidence::FaultEvent& event, int number) {
    if (number == 0 || steps_.contains(number)) return;
    contradiction(event.where, fmt::format("step {} has not begun", number));
  }

  void conclude() override {
    if (first_operation_ && first_operation_->at < began_) {
      contradiction(first_operation_->where, "the operation is earlier than run_started");
    }
    if (last_operation_.at > last_fault_.at) {
      contradiction(last_operation_.where, "the operation is later than run_ended");
    }
    for (const auto& [index, where] : probes_)
      if (!answered_.contains(index))
        contradiction(where, "the history has no probe at this index");
  }

  Stage stage_ = Stage::none;
  raft::Time began_{};
  Line last_fault_;  // up to run_ended
  std::optional<Line> first_operation_;
  Line last_operation_;
  std::set<int> steps_;
  std::map<raft::Index, evidence::Where> probes_;
  std::set<raft::Index> answered_;  // probes
};

}  // namespace

std::unique_ptr<Comparison> compare_course() {
  return std::make_unique<CourseComparison>();
}

}  // namespace checks
