// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <ctime>

#include "node/hosts/server/lifecycle/output_limit.h"
#include "orchestrator/engine/monitor/cpu.h"
#include "orchestrator/engine/monitor/read_ahead.h"
#include "orchestrator/engine/monitor/slow_simulation.h"
#include "orchestrator/engine/monitor/stack_saver.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/run_folder.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/seconds.h"

namespace engine {

// Prints the run's events, and checks the evidence while the run goes on.
class Watcher final : public run::RunObserver {
 public:
  // The evidence is in `memory` if that is set, else in `folder`.
  Watcher(const std::filesystem::path& folder, evidence::MemoryLogs* memory,
          const ScenarioRunOptions& options, report::ConsoleLog& console)
      : folder_(folder), memory_(memory), options_(options), console_(console) {}

  void on_event(const run::RunEvent& event, raft::Duration since_start, raft::Duration wall_offset,
                raft::Time at) override {
    const auto* test = run::get_event<evidence::TestEvent>(event);
    if (test && test->report.what == node::TestNews::step &&
        learn_secrets_of_step(test->report.text))
      std::filesystem::permissions(folder_, std::filesystem::perms::owner_all);
    console_.event(event, since_start, wall_offset, at);
    const auto* expectation = run::get_event<run::Expectation>(event);
    if (expectation && !expectation->met) unmet_line_ = expectation->line;
    if (expectation && expectation->is_beyond_kind) is_beyond_kind_ = true;
    if (const auto* step = run::get_event<run::StepFired>(event); step && options_.on_step)
      options_.on_step(step->number);
    if (run::get_event<run::StepFired>(event) && options_.is_brief && real_deadline_)
      real_deadline_ = std::min(*real_deadline_, proxy::monotonic_now() + kRealTimeOfBriefSteps);
    if (run::get_event<run::StepFired>(event)) has_begun_steps_ = true;
    if (progress_) show(event);
    if (stacks_) stacks_->on_event(event, since_start);
  }
  void on_progress(const run::Counts& counts, raft::Duration since_start) override {
    if (real_deadline_) tell_if_slow(since_start);
    if (stacks_) stacks_->on_progress(since_start);
    if (!progress_) return console_.clients(counts, since_start);
    if (since_start < next_poll_) return;
    next_poll_ = since_start + std::chrono::milliseconds(50);
    progress_->leader = view_->leader().value_or(raft::NodeId{}).value;
    if (!is_polled_) progress_->committed = view_->commit_index().value;
    progress_->seconds = squall::in_seconds(since_start);
  }
  void on_evidence_written(raft::Time before) override {
    if (options_.reads_ahead) return judge().read_before(before);
    judge().wait().read_before(before);
  }
  bool violation_found() override {
    const std::vector<std::string>& failed = judge().wait().look();
    if (stacks_) stacks_->on_failed(failed);
    return !failed.empty() || (options_.is_unwanted && options_.is_unwanted()) || is_decided();
  }
  bool too_costly() override {
    constexpr unsigned kEventsPerPoll = 256;  // reading the CPU time costs more than most events
    if (programs_) return programs_->is_spent();
    was_too_slow_ = real_deadline_ && proxy::monotonic_now() > *real_deadline_;
    if (was_too_slow_) return true;
    return cpu_deadline_ && ++events_ % kEventsPerPoll == 0 && std::clock() > *cpu_deadline_;
  }
  void before_shut_down() override {
    if (stacks_) stacks_->save_if_stuck();
  }
  void save_stacks_with(StackSaver& stacks) { stacks_ = &stacks; }

  // CPU time does not depend on the machine's load. A short limit is raised, so that ordinary
  // scenarios never reach it, even in a build with sanitizers.
  void limit_cpu_time(raft::Duration limit, bool has_programs) {
    constexpr std::chrono::seconds kMinLimit{30};
    const auto seconds = std::max(std::chrono::ceil<std::chrono::seconds>(limit), kMinLimit);
    cpu_deadline_ = std::clock() + seconds.count() * CLOCKS_PER_SEC;
    // Programs in lockstep spend their own CPU time, while this process waits for them.
    if (has_programs) programs_.emplace(seconds);
  }

  // For runs in which one event may take long, while the servers compute.
  void limit_real_time(raft::Duration limit) {
    constexpr std::chrono::minutes kMinLimit{5};
    real_deadline_ = proxy::monotonic_now() +
                     std::max<raft::Duration>(CpuBudget::kRealTimeFactor * limit, kMinLimit);
  }

  void report_to(RunProgress* progress, const run::ClusterView& view) {
    progress_ = progress;
    view_ = &view;
  }
  bool is_beyond_kind() const { return is_beyond_kind_; }
  bool has_begun_steps() const { return has_begun_steps_; }
  bool was_too_slow() const { return was_too_slow_; }
  int unmet_line() const { return unmet_line_; }

  // Call it once, after the run.
  checks::Result result() { return judge().wait().finish(); }

 private:
  static constexpr std::chrono::seconds kRealTimeOfBriefSteps{20};

  void tell_if_slow(raft::Duration simulated) {
    const raft::Duration real = proxy::monotonic_now() - began_;
    if (!slow_.is_due(real, simulated)) return;
    const evidence::RunFolder run{folder_};
    std::vector<raft::NodeId> flooding = run.logged_nodes();
    std::erase_if(flooding, [&run](raft::NodeId node) {
      std::error_code gone;
      return std::filesystem::file_size(run.node_output(node), gone) <
                 node::OutputLimit::kFirstBytes ||
             gone;
    });
    console_.warn(SlowSimulation::text(real, simulated, flooding));
  }

  bool is_decided() {
    constexpr int kRunTimePerJudgingTime = 15;
    const raft::Time began = proxy::monotonic_now();
    if (!options_.stops_at || memory_ != nullptr || began < next_judgement_) return false;
    const checks::Result so_far = checks::judge(folder_);
    const raft::Time now = proxy::monotonic_now();
    next_judgement_ = now + kRunTimePerJudgingTime * (now - began);
    return std::ranges::any_of(so_far.checks, [this](const checks::CheckResult& check) {
      return check.verdict == checks::Verdict::fail &&
             std::ranges::contains(check.broken, *options_.stops_at);
    });
  }

  void show(const run::RunEvent& event) {
    using Phase = RunProgress::Phase;
    if (const auto* step = run::get_event<run::StepFired>(event)) {
      progress_->step = step->number;
      progress_->phase = Phase::steps;
    }
    if (const auto* started = run::get_event<evidence::RunStarted>(event))
      is_polled_ = started->offered && std::ranges::contains(*started->offered, "leader");
    if (const auto* leader = run::get_event<run::LeaderSeen>(event); leader && !is_polled_)
      progress_->term = leader->term.value;
    if (run::get_event<run::FaultStarted>(event)) ++progress_->faults;
    if (run::get_event<run::Finishing>(event)) progress_->phase = Phase::finishing;
    if (run::get_event<run::RunEnded>(event)) progress_->phase = Phase::judging;
  }

  // The judge needs the run's files, which do not exist yet when the Watcher is made.
  ReadAhead& judge() {
    if (judge_) return *judge_;
    if (memory_ != nullptr) {
      judge_.emplace(*memory_);
    } else {
      // Checking the disks would double the cost of a simulated run.
      judge_.emplace(folder_, options_.simulate ? checks::Depth::evidence : checks::Depth::files);
    }
    if (options_.observer) judge_->wait().also_notify(*options_.observer);
    return *judge_;
  }

  const std::filesystem::path& folder_;
  evidence::MemoryLogs* memory_;
  bool is_polled_ = false;  // terms and indexes are squall's own numbers (run/polled_roles.h)
  const ScenarioRunOptions& options_;
  report::ConsoleLog& console_;
  RunProgress* progress_ = nullptr;
  StackSaver* stacks_ = nullptr;
  const run::ClusterView* view_ = nullptr;
  raft::Duration next_poll_{};
  raft::Time next_judgement_{};
  int unmet_line_ = 0;
  bool is_beyond_kind_ = false;
  bool was_too_slow_ = false;
  bool has_begun_steps_ = false;
  std::optional<ReadAhead> judge_;
  std::optional<std::clock_t> cpu_deadline_;
  std::optional<raft::Time> real_deadline_;
  std::optional<CpuBudget> programs_;
  const raft::Time began_ = proxy::monotonic_now();
  SlowSimulation slow_;
  unsigned events_ = 0;
};

}  // namespace engine
