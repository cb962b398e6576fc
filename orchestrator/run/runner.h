// SPDX-License-Identifier: Apache-2.0
// Runs one scenario on one cluster. The runner passes the cluster's events to the interpreter,
// performs the actions that the interpreter returns, and records both in faults.jsonl and
// history.jsonl.
#pragma once

#include <cstdint>
#include <filesystem>

#include "orchestrator/cluster/cluster.h"
#include "orchestrator/cluster/own_clerks.h"
#include "orchestrator/evidence/compressor.h"
#include "orchestrator/evidence/journal.h"
#include "orchestrator/run/check_schedule.h"
#include "orchestrator/run/fork.h"
#include "orchestrator/run/interpreter.h"
#include "orchestrator/run/player.h"
#include "orchestrator/run/resource_sampler.h"
#include "orchestrator/run/stall_meter.h"
#include "orchestrator/run/tally.h"
#include "orchestrator/scenario/scenario.h"

namespace run {

// Watches a run in progress.
class RunObserver {
 public:
  RunObserver() = default;
  RunObserver(const RunObserver&) = delete;
  RunObserver& operator=(const RunObserver&) = delete;
  virtual ~RunObserver() = default;

  // `since_start` is the time since the run began.
  virtual void on_event(const RunEvent& event, raft::Duration since_start,
                        raft::Duration wall_offset, raft::Time at) = 0;
  virtual void on_progress(const Counts& counts, raft::Duration since_start) = 0;
  // Called in a busy run between two calls of violation_found(): the files now hold the evidence
  // from before this time.
  virtual void on_evidence_written(raft::Time) {}
  // Called as CheckSchedule says, after all evidence so far was written to the files. Returning
  // true ends the run: a check has failed, and no later event can change that.
  virtual bool violation_found() = 0;
  // Called after each event. Returning true ends the run as its time limit does: virtual time alone
  // does not limit a simulation of 101 nodes that handle a million requests a second.
  virtual bool too_costly() { return false; }
  // Called once, when the run has ended and its nodes are still up.
  virtual void before_shut_down() {}
};

class Runner {
 public:
  Runner(const scenario::Scenario& scenario, cluster::Cluster& cluster,
         const std::filesystem::path& folder, Origin origin, RunObserver& observer,
         evidence::MemoryLogs* memory = nullptr);

  // Call it before run(). `player` must outlive the runner.
  void hand_over_to(Player& player, const std::filesystem::path& folder);
  // The same for `meter`. A run without one has no samples.
  void measure_with(ResourceMeter& meter) { meter_ = &meter; }
  // SIGINT then ends only the steps: the run goes through its finish, and can pass.
  void finish_on_sigint() { finishes_on_sigint_ = true; }
  bool has_finished_early() const { return has_finished_early_; }
  const evidence::ResourceSamples& resources() { return interpreter_.resources().samples(); }

  // Returns the signal that interrupted the run, or 0. Throws evidence::HarnessError; the evidence
  // so far is in the files even then.
  int run(std::optional<Fork> fork = {});
  // Writes all evidence so far to the files, if the disk takes it.
  void flush_evidence();
  const ClusterView& view() const { return interpreter_.view(); }
  const Tally& tally() const { return tally_; }

 private:
  int run_to_end();
  void handle_next_event();
  void write_evidence(raft::Time now);
  void give_player_a_turn(raft::Time now);
  void check_evidence(raft::Time now);
  bool turns_into_finish(const cluster::Event& event, raft::Time now);
  void note_signal(const cluster::Event& event);
  void perform(Output output, raft::Time now);
  void record(const std::vector<RunEvent>& events, raft::Time now);

  void act(const Record&) {}
  void act(const StartNode& start);
  void act(const KillNode& kill);
  void act(const SendToNode& send);
  void act(const AskClerk& ask) { clerks_.value().ask(ask.request, ask.only); }
  void act(const OrderDisk& disk) { cluster_.order_disk(disk.node, disk.order); }
  void act(const PublishAddresses& addresses) { cluster_.publish(*addresses.book); }
  void act(const WriteBack&) { cluster_.write_back(); }
  void act(const proxy::Command& command) { cluster_.command(command); }

  const scenario::Scenario& scenario_;
  cluster::Cluster& cluster_;
  RunObserver& observer_;
  evidence::Journal journal_;
  std::optional<evidence::Compressor> compressor_;  // only for files
  std::optional<cluster::OwnClerks> clerks_;        // if the kind has them
  Interpreter interpreter_;
  Player* player_ = nullptr;
  ResourceMeter* meter_ = nullptr;
  raft::Time next_turn_ = raft::Time::max();
  raft::Time began_{};
  CheckSchedule checks_;
  raft::Time written_at_{};
  unsigned events_since_written_ = 0;
  std::optional<Fork> fork_;  // until it is reached
  raft::Time last_turn_{};    // when the previous event was handled
  StallMeter stalls_;
  int signal_ = 0;
  bool finishes_on_sigint_ = false;
  bool has_finished_early_ = false;
  Tally tally_;
};

}  // namespace run
