// SPDX-License-Identifier: Apache-2.0
// The part of a run that starts the client host, sends it the commands that the Composer chooses,
// and records its reports.
#pragma once

#include <map>
#include <optional>

#include "node/protocol/protocol.h"
#include "orchestrator/run/tests/composer.h"
#include "orchestrator/run/tests/test_steps.h"

namespace run {

class RunContext;

class TestRunner {
 public:
  // `tests` outlives this.
  TestRunner(RunContext& run, const scenario::TestsSpec& tests, std::uint64_t seed)
      : run_(run), tests_(tests), composer_(tests.commands, seed), steps_(run) {}

  // The stages, in their order. Only in the second one do the commands have no time limit.
  void begin_first();
  void begin_drivers();
  // Call it after the scenario's steps, until it returns false: tests that take steps must end
  // before the cluster is healed.
  bool awaits_steps();
  // Cancels the steps that still run, and refuses further ones.
  void end_steps();
  // Call it once the cluster serves again, so that each repeated command sees its last state.
  void begin_closing();
  bool is_stage_over() const;
  // A command has not passed, so no further one starts.
  bool has_given_up() const { return has_given_up_; }
  // By an exit code or an assertion.
  bool has_failed() const { return has_failed_; }

  TestSteps& steps() { return steps_; }
  const TestSteps& steps() const { return steps_; }
  void on_message(const node::FromNode& message);
  void on_disk_report(const node::DiskReport& report);
  void run_due();
  std::optional<raft::Time> wake_at() const;
  // The time in which the run waits for the tests alone. Its time_limit does not count that.
  raft::Duration time_without_steps() const;

 private:
  enum class Stage : std::uint8_t { none, first, drivers, stepping, closing, last };
  struct Running {
    std::size_t command = 0;
    raft::Time since{};
    bool is_overdue = false;  // the host was asked for the results so far
  };

  void enter(Stage stage);
  bool has_deadlines() const { return stage_ != Stage::none && stage_ != Stage::drivers; }
  raft::Time deadline_of(const Running& one) const;
  void on_report(const node::TestReport& report);

  RunContext& run_;
  const scenario::TestsSpec& tests_;
  Composer composer_;
  TestSteps steps_;
  Stage stage_ = Stage::none;
  raft::Time stage_began_{};
  raft::Duration waited_{};  // in earlier stages with deadlines
  bool is_host_ready_ = false;
  bool has_given_up_ = false;
  bool has_failed_ = false;
  bool takes_steps_ = false;
  std::uint64_t last_id_ = 0;
  std::map<std::uint64_t, Running> running_;
};

}  // namespace run
