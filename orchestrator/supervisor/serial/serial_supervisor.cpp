// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/serial_supervisor.h"

#include <algorithm>

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/serial/programs.h"
#include "orchestrator/supervisor/serial/scheduler.h"
#include "orchestrator/supervisor/serial/serial_calls.h"
#include "orchestrator/supervisor/time/vdso.h"

namespace cluster {
namespace {

using supervision::Answer;
using supervision::Nanos;
using supervision::Thread;
using supervision::ThreadId;

// Programs take a monotonic time near 0 for "never".
constexpr std::chrono::seconds kUptime{1000};

constexpr Nanos kClockReadCost{50};
// A thread that has read the clock for a whole turn is busy-waiting. Larger steps save iterations.
constexpr Nanos kClockReadCostInSpin{10'000};

bool spins_on_clock(const Thread& thread) {
  return thread.syscall == supervision::Syscall::from_vdso &&
         thread.request.notification.data.args[0] ==
             static_cast<std::uint64_t>(supervision::VdsoRequest::yield);
}

supervision::ClockReading reading_of(node::Instant now) {
  return {now.mono + kUptime, now.wall - now.mono - kUptime};
}

raft::Time node_time_of(Nanos mono) {
  return std::chrono::ceil<raft::Time>(mono - kUptime);
}

// A failure of the supervisor is never one of the node.
template <class Act>
auto supervising(const Act& act) {
  try {
    return act();
  } catch (const evidence::HarnessError&) {
    throw;
  } catch (const supervision::Unreachable& error) {
    throw evidence::HarnessError(
        std::string("squall cannot inspect a process, which the simulator needs: ") + error.what());
  } catch (const std::exception& error) {
    throw evidence::HarnessError(std::string("the supervisor failed: ") + error.what());
  }
}

}  // namespace

// All that ends with the node's processes.
class SerialSupervisor::Session {
 public:
  Session(supervision::Filter& filter, supervision::DiskCalls& disk,
          supervision::DiskOptions disk_options, std::uint64_t seed)
      : scheduler(seed),
        tasks(filter, {[this](Thread& thread) { make_ready(thread); },
                       [this](ThreadId id) { forget(id); }}),
        processes(tasks, clock),
        programs(tasks, processes),
        serial_calls(disk, disk_options, clock, processes, raft::mix(seed)) {}

  void run(supervision::ClockReading now) {
    clock.page.advance_to(now);
    end_of_slice_ = now.mono + kSlice;
    clock.page.end_turn_at(end_of_slice_ + kSlice);
    while (mono() <= end_of_slice_) {
      notice_events();
      const std::optional<ThreadId> next = scheduler.take_next(mono());
      if (!next) break;
      give_turn(*tasks.find(*next));
    }
  }

  // The calls that wait for the disk meet its new state.
  void retry_disk_calls(bool delay_has_changed) {
    for (const ThreadId id : tasks.thread_ids()) {
      Thread& thread = *tasks.find(id);
      if (!is_of_disk(thread.syscall)) continue;
      thread.request.needs_delay = thread.request.needs_delay || delay_has_changed;
      clock.held.serve_again(id);
    }
  }

  void take_woken() {
    for (const ThreadId id : clock.held.pop_woken())
      make_ready(*tasks.find(id));
  }

  Nanos mono() const { return clock.page.read().mono; }

  supervision::NodeClock clock;
  supervision::Scheduler scheduler;
  supervision::Tasks tasks;
  supervision::ProcessCalls processes;
  supervision::Programs programs;
  supervision::SerialCalls serial_calls;

 private:
  void make_ready(const Thread& thread) {
    scheduler.make_ready(thread.id, thread.process->family->number, mono());
  }

  void forget(ThreadId id) {
    scheduler.remove(id);
    clock.held.forget(id);
  }

  void notice_events() {
    if (clock.timers.fire(clock.page.read())) {
      processes.expect_signals();
      programs.settle();
    }
    clock.held.poll_descriptors();
    clock.held.expire(clock.page.read());
    take_woken();
  }

  // They have come while the thread was ready.
  void notice_own_signals(const Thread& thread) {
    if (thread.may_have_signal) clock.held.notice_signals(thread.id, thread.caller());
  }

  // Nothing if the thread waits.
  std::optional<Answer> answer_for(Thread& thread) {
    if (clock.held.holds(thread.id)) {
      const std::optional<Answer> answer = clock.held.release(thread.id, clock.page.read());
      if (!answer) notice_own_signals(thread);
      if (!answer || answer->kind != Answer::Kind::hold) return answer;
    }
    const supervision::TimedCall call{thread.request,
                                      thread.syscall,
                                      thread.caller(),
                                      thread.process->pid,
                                      supervision::ClockUse::virtual_time,
                                      clock.page.read()};
    supervision::Served served = serial_calls.serve(thread, call);
    if (const auto* answer = std::get_if<Answer>(&served)) return *answer;
    clock.held.hold(thread.id, call, std::get<supervision::Blocking>(std::move(served)));
    notice_own_signals(thread);
    return std::nullopt;
  }

  void give_turn(Thread& thread) {
    const ThreadId id = thread.id;
    while (const std::optional<Answer> answer = answer_for(thread)) {
      const bool exits = thread.syscall == supervision::Syscall::exit;
      clock.page.add_per_reading(spins_on_clock(thread) ? kClockReadCostInSpin : kClockReadCost);
      const bool has_called = tasks.run(thread, *answer);
      clock.page.advance_by(scheduler.draw_cost());
      serial_calls.await_kernel();
      programs.settle();
      if (exits) clock.held.wake_changed_futexes();
      take_woken();
      if (!has_called || tasks.find(id) == nullptr) return;
      if (mono() > end_of_slice_ || scheduler.preempts(mono())) return make_ready(thread);
    }
  }

  Nanos end_of_slice_{};
};

struct SerialSupervisor::Parts {
  supervision::Filter filter{{.scheduler = true}};
  supervision::DiskCalls disk;
  supervision::DiskOptions disk_options;
  std::optional<Session> session{};
};

SerialSupervisor::SerialSupervisor(const SerialSettings& settings)
    : parts_(supervising([&settings] {
        return new Parts{.disk = {supervision::StateFolder(settings.folder, settings.alias),
                                  node::Disk(settings.disk_seed, settings.reports_calls)},
                         .disk_options = {settings.sync_latency, settings.sees_reads}};
      })) {}

SerialSupervisor::~SerialSupervisor() = default;

node::Disk& SerialSupervisor::disk() {
  return parts_->disk.model;
}

void SerialSupervisor::order(const node::DiskOrder& order) {
  disk().order(order);
  if (parts_->session)
    parts_->session->retry_disk_calls(std::holds_alternative<node::SlowDisk>(order));
}

void SerialSupervisor::process_stopping() {
  disk().process_stopping();
  if (parts_->session) parts_->session->retry_disk_calls(true);
}

void SerialSupervisor::process_ended() {
  supervising([this] { parts_->disk.process_ended(); });
}

void SerialSupervisor::wipe() {
  supervising([this] { parts_->disk.wipe(); });
}

void SerialSupervisor::boot(std::uint64_t seed) {
  supervising(
      [&] { parts_->session.emplace(parts_->filter, parts_->disk, parts_->disk_options, seed); });
}

void SerialSupervisor::halt() noexcept {
  parts_->session.reset();
}

void SerialSupervisor::reseed(std::uint64_t seed) {
  if (!parts_->session) return;
  parts_->session->scheduler.reseed(seed);
  parts_->session->serial_calls.reseed(raft::mix(seed));
}

int SerialSupervisor::start(const std::function<pid_t(const Enter& enter)>& spawn, int output) {
  return supervising([&] {
    const pid_t pid = spawn([this] { return parts_->filter.enter(); });
    return parts_->session.value().programs.add(pid, output);
  });
}

void SerialSupervisor::signal(int program, int number) {
  supervising([&] { parts_->session.value().programs.signal(program, number); });
}

void SerialSupervisor::pause(int program, bool is_paused) {
  parts_->session.value().scheduler.pause(program, is_paused);
}

SerialSupervisor::End SerialSupervisor::collect(int program) {
  return supervising([&] { return parts_->session.value().programs.collect(program); });
}

void SerialSupervisor::kill_all() {
  supervising([this] { parts_->session.value().programs.kill_all(); });
}

void SerialSupervisor::run(node::Instant now) {
  supervising([&] { parts_->session.value().run(reading_of(now)); });
}

raft::Time SerialSupervisor::busy_until() const {
  return node_time_of(parts_->session.value().mono());
}

std::optional<raft::Time> SerialSupervisor::wake_at() const {
  const Session& session = parts_->session.value();
  const Nanos at = std::min(session.clock.next_deadline().value_or(Nanos::max()),
                            session.scheduler.next_turn().value_or(Nanos::max()));
  return at == Nanos::max() ? std::nullopt : std::optional(node_time_of(at));
}

}  // namespace cluster
