// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/runner.h"

#include <algorithm>
#include <csignal>
#include <utility>
#include <variant>
#include <vector>

#include "orchestrator/evidence/harness_error.h"

namespace run {
namespace {

// A run hands its evidence to the observer early if it has this many events, but not more often.
constexpr unsigned kBusyEvents = 100;
constexpr raft::Duration kWriteInterval{50'000};

}  // namespace

Runner::Runner(const scenario::Scenario& scenario, cluster::Cluster& cluster,
               const std::filesystem::path& folder, Origin origin, RunObserver& observer,
               evidence::MemoryLogs* memory)
    : scenario_(scenario),
      cluster_(cluster),
      observer_(observer),
      journal_(evidence::RunFolder{folder}, cluster.wall() - cluster.now(), memory),
      interpreter_(scenario, std::move(origin)) {
  if (memory == nullptr) compressor_.emplace(evidence::RunFolder{folder});
  if (scenario::has_clerks(scenario))
    clerks_.emplace(scenario, evidence::RunFolder{folder}, cluster);
}

int Runner::run(std::optional<Fork> fork) {
  fork_ = fork;
  try {
    return run_to_end();
  } catch (...) {
    flush_evidence();
    throw;
  }
}

int Runner::run_to_end() {
  began_ = cluster_.now();
  checks_ = CheckSchedule(began_, cluster_.is_in_virtual_time());
  perform(interpreter_.start(began_), began_);
  while (!interpreter_.finished())
    handle_next_event();
  journal_.flush();
  if (clerks_) clerks_->flush();
  const raft::Time ended = cluster_.now();
  observer_.before_shut_down();
  cluster_.shut_down();
  // Events during the shutdown count too: a node may have crashed in the meantime.
  for (;;) {
    const cluster::Event event = cluster_.next(cluster_.now());
    if (std::holds_alternative<cluster::DeadlineReached>(event)) break;
    note_signal(event);
    const raft::Time at = std::max(ended, cluster_.happened());
    perform(interpreter_.on_event(event, at), at);
  }
  journal_.close(scenario_.cluster.nodes, std::max(ended, cluster_.now()));
  if (compressor_) compressor_->finish();
  tally_.terms = static_cast<unsigned>(interpreter_.view().leaders().size());
  tally_.random_offsets = interpreter_.random_offsets();
  const Counts counts = interpreter_.counts();
  tally_.operations = counts.ok + counts.fail + counts.info;
  return signal_;
}

void Runner::flush_evidence() {
  try {
    cluster_.flush();
    journal_.flush();
    if (clerks_) clerks_->flush();
  } catch (const evidence::HarnessError&) {
    // The disk is probably full. The caller reports the exception that ended the run.
  }
}

void Runner::handle_next_event() {
  const raft::Time limit = interpreter_.time_is_up_at();
  const raft::Time wanted = std::min(limit, interpreter_.wake_at().value_or(limit));
  if (fork_ && cluster_.now() >= began_ + fork_->at) {
    cluster_.reseed(fork_->seed);
    interpreter_.reseed(fork_->seed);
    fork_.reset();
  }
  const raft::Time deadline =
      std::min({wanted, checks_.next(), next_turn_, fork_ ? began_ + fork_->at : limit});
  const cluster::Event event = clerks_ ? clerks_->next(deadline) : cluster_.next(deadline);
  const raft::Time now = cluster_.now();
  const raft::Duration late = now - std::max(deadline, std::exchange(last_turn_, now));
  if (const auto stall = stalls_.on_wake(now, late)) record({*stall}, now);
  const bool begins_finish = turns_into_finish(event, now);
  if (!begins_finish) note_signal(event);
  if (meter_) interpreter_.resources().look(view(), now - began_, *meter_);
  if (begins_finish) {
    checks_.on_event(now);
    perform(interpreter_.on_event(cluster::DeadlineReached{}, now), now);
  } else if (now >= wanted || !std::holds_alternative<cluster::DeadlineReached>(event)) {
    checks_.on_event(now);
    perform(interpreter_.on_event(event, now), now);
  }
  if (now >= next_turn_ && !interpreter_.finished()) give_player_a_turn(now);
  if (now >= checks_.next() && !interpreter_.finished()) check_evidence(now);
  if (++events_since_written_ >= kBusyEvents && now >= written_at_ + kWriteInterval) {
    write_evidence(now);
    observer_.on_evidence_written(now);
  }
  if (now >= limit && !interpreter_.finished()) {
    perform(interpreter_.stop(RunEnded::Reason::time_limit, now), now);
  }
  if (!interpreter_.finished() && observer_.too_costly()) {
    record({Expectation{0, 0, "the simulation needs no more processor time than the time_limit",
                        false, "too much to simulate; raise time_limit or lower the load",
                        Expectation::About::scenario}},
           now);
    perform(interpreter_.stop(RunEnded::Reason::expectation_failed, now), now);
  }
  observer_.on_progress(interpreter_.counts(), now - began_);
}

void Runner::hand_over_to(Player& player, const std::filesystem::path& folder) {
  player.begin(folder, [this](const scenario::Step& step) { return interpreter_.is_moot(step); });
  player_ = &player;
  next_turn_ = cluster_.now();
  interpreter_.keep_open(true);
}

void Runner::give_player_a_turn(raft::Time now) {
  checks_.on_event(now);
  write_evidence(now);
  const Player::Move move = player_->turn(now, interpreter_.idle_since());
  next_turn_ = move.next_turn;
  if (move.steps) interpreter_.add_steps(*move.steps);
  if (move.finish) interpreter_.keep_open(false);
  if (move.steps || move.finish)
    perform(interpreter_.on_event(cluster::DeadlineReached{}, now), now);
}

void Runner::write_evidence(raft::Time now) {
  journal_.flush();
  cluster_.flush();
  written_at_ = now;
  events_since_written_ = 0;
}

// Ends the run if a check has failed on the evidence so far.
void Runner::check_evidence(raft::Time now) {
  write_evidence(now);
  if (compressor_) compressor_->look();
  checks_.on_check(now);
  if (!observer_.violation_found()) return;
  perform(interpreter_.stop(RunEnded::Reason::violation, now), now);
}

bool Runner::turns_into_finish(const cluster::Event& event, raft::Time now) {
  const auto* interrupted = std::get_if<cluster::Interrupted>(&event);
  if (!finishes_on_sigint_ || interrupted == nullptr || interrupted->signal != SIGINT) return false;
  has_finished_early_ = interpreter_.skip_to_finish(now);
  return has_finished_early_;
}

void Runner::note_signal(const cluster::Event& event) {
  const auto* interrupted = std::get_if<cluster::Interrupted>(&event);
  if (interrupted) signal_ = interrupted->signal;
}

// Records all events before it performs any action: the evidence of a fault must precede its
// effects.
void Runner::perform(Output output, raft::Time now) {
  std::vector<RunEvent> events;
  for (const Action& action : output.actions) {
    if (const auto* record = std::get_if<Record>(&action)) {
      events.push_back(record->event);
    }
  }

  record(events, now);
  journal_.record(output.history, now);
  interpreter_.resources().on_history(output.history);
  // Large values would pile up in memory before the checks get them.
  constexpr std::size_t kBytesPerEvent = 1024;
  for (const evidence::Operation& operation : output.history)
    events_since_written_ += static_cast<unsigned>(operation.value.size() / kBytesPerEvent);
  for (Action& action : output.actions)
    std::visit([&](auto& detail) { act(detail); }, action);
}

void Runner::record(const std::vector<RunEvent>& events, raft::Time now) {
  std::vector<Recorded> recorded;
  for (const RunEvent& event : events)
    if (const auto* one = std::get_if<Recorded>(&event)) recorded.push_back(*one);
  journal_.record(recorded, now);
  for (const RunEvent& event : events) {
    interpreter_.resources().on_event(event, now - began_);
    observer_.on_event(event, now - began_, journal_.wall_offset(), now);
  }
}

void Runner::act(const StartNode& start) {
  if (start.incarnation > 1) ++tally_.restarts;
  if (start.settings) cluster_.configure(start.node, *start.settings);
  cluster_.start(start.node, start.incarnation, start.clock);
}
void Runner::act(const KillNode& kill) {
  ++tally_.kills;
  cluster_.end(kill.node, kill.how);
}
void Runner::act(const SendToNode& send) {
  if (send.through_proxy) {
    cluster_.request(send.node, std::get<node::ClientRequest>(send.message));
  } else {
    cluster_.send(send.node, send.message);
  }
}

}  // namespace run
