// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/guided/clues.h"

#include <algorithm>
#include <map>
#include <optional>

#include "orchestrator/checks/guilty_node.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/reader.h"

namespace search {
namespace {

// The place of each top-level step, by its number in the evidence.
std::map<int, std::size_t> places_by_number(const scenario::Scenario& scenario) {
  std::map<int, std::size_t> places;
  int number = 0;
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    ++number;
    const std::size_t next = places.size();
    if (next < scenario.steps.size() && step == &scenario.steps[next]) places[number] = next;
  }
  return places;
}

class StepTimeline {
 public:
  StepTimeline(const scenario::Scenario& scenario, const checks::CheckResult& failed,
               raft::NodeId guilty)
      : places_(places_by_number(scenario)), cited_(failed.lines), guilty_(guilty) {}

  void on_fault(const evidence::FaultEvent& event) {
    if (const auto* fired = std::get_if<evidence::StepFired>(&event.detail)) {
      const auto place = places_.find(fired->number);
      if (place != places_.end()) steps_.resize(place->second + 1, {event.at, event.at});
    }
    is_finishing_ |= std::holds_alternative<evidence::Finishing>(event.detail);
    if (steps_.empty()) return;
    Span& step = steps_.back();
    if (!is_finishing_ || std::holds_alternative<evidence::Finishing>(event.detail))
      step.end = event.at;
    const bool is_cited = std::ranges::contains(cited_, event.where);
    const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail);
    is_killed_by_finish_ |= is_finishing_ && killed != nullptr && killed->node == guilty_;
    if (is_cited && std::holds_alternative<evidence::NodeExited>(event.detail))
      needs_final_restart_ = is_killed_by_finish_;
    if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
      if (std::ranges::contains(fault->targets, guilty_))
        step.suspicion |= suspected::kHitsGuiltyNode;
      if (is_cited) step.suspicion |= suspected::kIsNamed;
      if (fault->traits().touches_disk()) step.disks.append_range(fault->targets);
    } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
      if (is_cited) cited_disks_.emplace_back(steps_.size(), disk->node);
    } else if (is_cited && killed != nullptr) {
      step.suspicion |= suspected::kIsNamed;
    }
  }

  bool needs_final_restart() const { return needs_final_restart_; }

  std::vector<StepClue> clues(raft::Time first_line, raft::Time violation) {
    blame_disk_faults();
    std::vector<StepClue> clues;
    for (std::size_t i = 0; i < steps_.size() && steps_[i].begin <= violation; ++i) {
      const bool is_last = i + 1 == steps_.size();
      const raft::Time end = is_last ? steps_[i].end : steps_[i + 1].begin;
      StepClue& clue = clues.emplace_back(StepClue{end - steps_[i].begin, steps_[i].suspicion});
      if (steps_[i].begin <= first_line && first_line < end)
        clue.suspicion |= suspected::kRunsAtFirstLine;
      if (violation < end) clue.suspicion |= suspected::kRunsAtViolation;
    }
    return clues;
  }

 private:
  struct Span {
    raft::Time begin{};
    raft::Time end{};
    unsigned suspicion = 0;
    std::vector<raft::NodeId> disks{};  // that its faults hit
  };

  // A write may fail long after the step that began its fault.
  void blame_disk_faults() {
    for (auto [end, node] : cited_disks_) {
      while (end > 0 && !std::ranges::contains(steps_[end - 1].disks, node))
        --end;
      if (end > 0) steps_[end - 1].suspicion |= suspected::kIsNamed;
    }
  }

  const std::map<int, std::size_t> places_;
  const std::vector<evidence::Where>& cited_;
  const raft::NodeId guilty_;
  std::vector<Span> steps_;
  std::vector<std::pair<std::size_t, raft::NodeId>> cited_disks_;  // with the steps begun by then
  bool is_finishing_ = false;
  bool is_killed_by_finish_ = false;
  bool needs_final_restart_ = false;
};

}  // namespace

Clues read_clues(const std::filesystem::path& folder, const scenario::Scenario& scenario,
                 const checks::CheckResult& failed) {
  StepTimeline timeline(scenario, failed, checks::guilty_node(folder, failed));
  evidence::EventReader<evidence::FaultEvent> faults(folder, evidence::Where::kFaults);
  while (const evidence::FaultEvent* event = faults.next())
    timeline.on_fault(*event);
  const raft::Time start = evidence::start_of(folder);
  std::vector<raft::Time> times;
  for (const auto& [line, since_start] : evidence::times_of(folder, failed.lines))
    times.push_back(start + since_start);
  if (times.empty()) times.push_back(raft::Time::max());
  return {timeline.clues(std::ranges::min(times), std::ranges::max(times)),
          timeline.needs_final_restart()};
}

}  // namespace search
