// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/serial_supervisor.h"

#include <algorithm>

#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/serial/debugger.h"
#include "orchestrator/supervisor/serial/idle_waits.h"
#include "orchestrator/supervisor/serial/packet_backlog.h"
#include "orchestrator/supervisor/serial/programs.h"
#include "orchestrator/supervisor/serial/scheduler.h"
#include "orchestrator/supervisor/serial/serial_calls.h"
#include "orchestrator/supervisor/serial/syscall_trace.h"
#include "orchestrator/supervisor/time/vdso.h"
#include "orchestrator/supervisor/wait_alarm.h"

namespace supervisor {
namespace {

// Programs take a monotonic time near 0 for "never".
constexpr std::chrono::seconds kUptime{1000};

constexpr Nanos kClockReadCost{50};
// A thread that has read the clock for a whole turn is busy-waiting. Larger steps save iterations.
constexpr Nanos kClockReadCostInSpin{10'000};

bool spins_on_clock(const Thread& thread) {
  return thread.syscall() == Syscall::from_vdso &&
         thread.request.notification.data.args[0] == static_cast<std::uint64_t>(VdsoRequest::yield);
}

// Every call that can make a descriptor ready is trapped, apart from those that only inotify sees.
bool may_change_descriptors(const Thread& thread) {
  return thread.rule->handler != Handler::clock && thread.rule->handler != Handler::machine;
}

bool is_plain_call(const Thread& thread) {
  const seccomp_data& call = thread.request.notification.data;
  const PlainSockets& sockets = thread.process->plain_sockets;
  return (call.nr == SYS_read || call.nr == SYS_write || call.nr == SYS_writev) &&
         call.args[0] < sockets.size() && sockets.test(call.args[0]);
}

ClockReading reading_of(node::Instant now) {
  return {now.mono + kUptime, now.wall - now.mono - kUptime};
}

raft::Time node_time_of(Nanos mono) {
  return std::chrono::ceil<raft::Time>(mono - kUptime);
}

Nanos stamp_of(const std::filesystem::path& file) {
  FileStatus status{};
  if (::stat(file.c_str(), &status) != 0) return coarse_true_wall();
  return nanos_of(status.st_mtim).value();
}

// A failure of the supervisor is never one of the node.
template <class Act>
auto supervising(const Act& act) {
  try {
    return act();
  } catch (const evidence::HarnessError&) {
    throw;
  } catch (const Unreachable& error) {
    throw evidence::HarnessError(
        std::string("squall cannot inspect a process, which the simulator needs: ") + error.what());
  } catch (const std::exception& error) {
    throw evidence::HarnessError(std::string("the supervisor failed: ") + error.what());
  }
}

}  // namespace

// All that outlives the node's processes.
struct SerialSupervisor::Machine {
  Filter filter{kScheduled};
  DiskCalls disk;
  DiskOptions disk_options;
  Timestamps timestamps;
  Unmodelled unmodelled{};
  bool sysmon_doze = true;
  std::unique_ptr<SyscallTrace> trace;
  std::shared_ptr<WaitAlarm> alarm = WaitAlarm::of_this_thread();
};

// All that ends with them.
class SerialSupervisor::Session {
 public:
  Session(Machine& machine, std::uint64_t seed, Nanos max_starvation)
      : clock{machine.timestamps, {machine.unmodelled, [this] { return live_processes(); }}},
        scheduler(seed, max_starvation),
        tasks(machine.filter, machine.unmodelled,
              {[this](Thread& thread) { make_ready(thread); }, [this](ThreadId id) { forget(id); },
               [this](const Process& process) { clock.timers.on_exec(process.pid); },
               [this](ThreadId id, bool is_suspended) { scheduler.suspend(id, is_suspended); }}),
        processes(tasks, clock),
        programs(tasks, processes),
        sockets(tasks, machine.unmodelled, raft::mix(seed + 1)),
        serial_calls({machine.disk, machine.disk_options, clock, tasks, processes, sockets,
                      machine.unmodelled, machine.sysmon_doze},
                     raft::mix(seed)),
        machine_(machine) {}

  bool run(ClockReading now, bool has_input) {
    clock.page.advance_to(now);
    end_of_slice_ = now.mono + kSlice;
    clock.page.end_turn_at(end_of_slice_ + kSlice);
    must_poll_ = must_poll_ || has_input;
    has_output_ = false;
    while (mono() <= end_of_slice_) {
      notice_events();
      const std::optional<ThreadId> next = scheduler.take_next(mono());
      if (!next) break;
      give_turn(*tasks.find(*next));
    }
    if (must_poll_) await_packet_backlog();
    machine_.unmodelled.report_to(machine_.disk.model);
    return has_output_;
  }

  // The calls that wait for the disk meet its new state.
  void retry_disk_calls(bool delay_has_changed) {
    for (const ThreadId id : tasks.thread_ids()) {
      Thread& thread = *tasks.find(id);
      const Handler handler = thread.rule->handler;
      if (handler != Handler::disk && handler != Handler::transfers) continue;
      thread.request.needs_delay = thread.request.needs_delay || delay_has_changed;
      clock.held.serve_again(id);
    }
  }

  Nanos mono() const { return clock.page.read().mono; }

  NodeClock clock;
  Scheduler scheduler;
  Tasks tasks;
  ProcessCalls processes;
  Programs programs;
  SocketCalls sockets;
  SerialCalls serial_calls;

 private:
  std::vector<pid_t> live_processes() {
    std::vector<pid_t> pids;
    for (const auto& [id, process] : tasks.processes()) {
      if (!process.has_ended) pids.push_back(process.pid);
    }
    return pids;
  }

  void make_ready(const Thread& thread) {
    end_go_idleness(clock.held, thread, mono());
    const Nanos hold = scheduler.make_ready(thread.id, thread.process->family->number, mono());
    // A shorter one is within a time slice of Linux.
    if (hold < Scheduler::kMaxHold / 4) return;
    machine_.disk.model.report({node::DiskEffect::held, node::DiskCall::any, "",
                                fmt::format("scheduler holds a ready thread for {} ms",
                                            hold / std::chrono::milliseconds(1))});
  }

  void take_woken() {
    for (const ThreadId id : clock.held.pop_woken())
      make_ready(*tasks.find(id));
  }

  // A process closes its descriptors when it ends.
  void forget(ThreadId id) {
    scheduler.remove(id);
    clock.held.forget(id);
    note_io();
  }

  void note_io() { must_poll_ = has_output_ = true; }

  void notice_events() {
    const Timers::Fired fired = clock.timers.fire(clock.page.read());
    if (sockets.retransmit_syns(mono()) || fired.any) must_poll_ = true;
    if (fired.signal || (must_poll_ && serial_calls.may_signal_on_io())) {
      processes.expect_signals();
      programs.settle();
    }
    if (must_poll_) await_packet_backlog();
    if (std::exchange(must_poll_, false)) clock.held.poll_descriptors();
    clock.held.expire(clock.page.read());
    take_woken();
  }

  // They have come while the thread was ready.
  void notice_own_signals(const Thread& thread) {
    if (thread.may_have_signal) clock.held.notice_signals(thread.id, thread.caller());
  }

  // Nothing if the thread waits.
  std::optional<Answer> answer_for(Thread& thread) {
    if (may_change_descriptors(thread)) note_io();
    if (clock.held.holds(thread.id)) {
      const std::optional<Answer> answer = clock.held.release(thread.id, clock.page.read());
      if (!answer) notice_own_signals(thread);
      if (!answer || answer->kind != Answer::Kind::hold) return answer;
    }
    const TimedCall call{thread.request,       thread.syscall(),       thread.caller(),
                         thread.process->pid,  ClockUse::virtual_time, clock.page.read(),
                         thread.rule->handler, thread.process->memory};
    Served served = serial_calls.serve(thread, call);
    if (const auto* answer = std::get_if<Answer>(&served)) return *answer;
    auto& blocking = std::get<Blocking>(served);
    must_poll_ = must_poll_ || blocking.takes_events;
    clock.held.hold(thread.id, call, std::move(blocking));
    notice_own_signals(thread);
    return std::nullopt;
  }

  // Plain calls that bypass the filter are accounted as if they had been trapped, so a trace, which
  // needs the traps, does not change the run.
  bool run_thread(Thread& thread, const Answer& answer, bool is_plain) {
    const bool needs_no_settling = is_plain || thread.rule->handler == Handler::clock;
    const Nanos begin = mono();
    const std::uint64_t allowed =
        needs_no_settling && !machine_.trace && !thread.parked && !thread.may_have_signal
            ? scheduler.calls_before_preemption(begin, end_of_slice_)
            : 0;
    clock.page.add_per_reading(spins_on_clock(thread) ? kClockReadCostInSpin : kClockReadCost);
    clock.page.allow_plain_calls(allowed, end_of_slice_, thread.process->plain_sockets);
    const bool has_called = tasks.run(thread, answer);
    const std::uint64_t made = allowed - clock.page.take_plain_calls();
    scheduler.skip_calls(made, begin);
    if (made > 0) note_io();
    return has_called;
  }

  void give_turn(Thread& thread) {
    const ThreadId id = thread.id;
    while (true) {
      const bool is_plain = is_plain_call(thread) && !thread.progress.file;
      const bool exits = thread.syscall() == Syscall::exit;
      if (is_plain) note_io();
      std::optional<Answer> answer = is_plain ? Answer::pass() : answer_for(thread);
      if (!answer) return;
      if (machine_.trace)
        answer = machine_.trace->add(tasks, thread, *answer, node_time_of(mono()));
      take_woken();
      clock.page.advance_by(is_plain ? kPlainCallCost : scheduler.draw_cost());
      const bool has_called = run_thread(thread, *answer, is_plain);
      // What the attempt has found must still be true when the call waits.
      if (has_called && thread.progress.is_restarting) continue;
      serial_calls.await_kernel();
      programs.settle();
      if (exits) clock.held.wake_changed_futexes();
      take_woken();
      if (!has_called || tasks.find(id) == nullptr) return;
      if (mono() > end_of_slice_ || scheduler.preempts(mono())) return make_ready(thread);
    }
  }

  Machine& machine_;
  Nanos end_of_slice_{};
  bool must_poll_ = true;  // a descriptor of a held call may have become ready
  bool has_output_ = false;
};

SerialSupervisor::SerialSupervisor(const SerialSettings& settings)
    : machine_(supervising([&settings] {
        return new Machine{
            .disk = {StateFolder(settings.folder, settings.alias, settings.private_dirs),
                     node::Disk(settings.disk_seed, settings.reports_calls)},
            .disk_options = {settings.sync_latency, settings.sees_reads},
            .timestamps = Timestamps(ClockUse::virtual_time, stamp_of(settings.first_file)),
            .sysmon_doze = settings.sysmon_doze,
            .trace = settings.syscall_trace.empty()
                         ? nullptr
                         : std::make_unique<SyscallTrace>(settings.syscall_trace)};
      })) {
  supervising([&] { machine_->disk.watch_syncs(settings.syncs); });
}

SerialSupervisor::~SerialSupervisor() = default;

node::Disk& SerialSupervisor::disk() {
  return machine_->disk.model;
}

void SerialSupervisor::order(const node::DiskOrder& order) {
  disk().order(order);
  if (session_) session_->retry_disk_calls(std::holds_alternative<node::SlowDisk>(order));
}

void SerialSupervisor::process_stopping() {
  disk().process_stopping();
  if (session_) session_->retry_disk_calls(true);
}

void SerialSupervisor::process_ended() {
  supervising([this] { machine_->disk.process_ended(); });
}

void SerialSupervisor::write_back() {
  supervising([this] { machine_->disk.write_back(); });
}

void SerialSupervisor::wipe() {
  supervising([this] { machine_->disk.wipe(); });
}

void SerialSupervisor::boot(std::uint64_t seed, std::chrono::microseconds max_starvation) {
  supervising([&] { session_ = std::make_unique<Session>(*machine_, seed, max_starvation); });
}

void SerialSupervisor::use(LocalTimestamps timestamps) {
  session_->sockets.use(std::move(timestamps));
}

void SerialSupervisor::halt() noexcept {
  session_.reset();
}

void SerialSupervisor::note_real_time(std::string_view cause) {
  machine_->unmodelled.note_real_time(cause);
}

void SerialSupervisor::reseed(std::uint64_t seed) {
  if (!session_) return;
  session_->scheduler.reseed(seed);
  session_->serial_calls.reseed(raft::mix(seed));
}

int SerialSupervisor::start(const std::function<pid_t(const Enter& enter)>& spawn, int output) {
  return supervising([&] {
    const pid_t pid = spawn([this] {
      // The exec waits for its turn, and must not keep the files of other programs open meanwhile.
      if (!machine_->filter.enter()) return false;
      ::syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0, 0, 0, kFilterBypass);
      ::syscall(SYS_getpid, 0, 0, 0, 0, 0, 0);  // the register would keep the mark for later calls
      return true;
    });
    return session_->programs.add(pid, output, Exec::ahead);
  });
}

int SerialSupervisor::adopt(pid_t child, int output) {
  return supervising([&] { return session_->programs.add(child, output, Exec::behind); });
}

const Filter& SerialSupervisor::filter() const {
  return machine_->filter;
}

void SerialSupervisor::signal(int program, int number) {
  supervising([&] { session_->programs.signal(program, number); });
}

void SerialSupervisor::pause(int program, bool is_paused) {
  session_->scheduler.pause(program, is_paused);
}

SerialSupervisor::End SerialSupervisor::collect(int program) {
  return supervising([&] { return session_->programs.collect(program); });
}

void SerialSupervisor::kill_all() {
  supervising([this] { session_->programs.kill_all(); });
}

std::uint64_t SerialSupervisor::listener_changes() const {
  const std::uint64_t listens = session_->sockets.listen_calls();
  return listens == 0 ? 0 : listens + session_->programs.collected();
}

std::optional<std::vector<sockaddr_in6>> SerialSupervisor::listeners() const try {
  return session_->sockets.listeners();
} catch (const Unreachable&) {  // the first thread of a process may have ended
  return std::nullopt;
}

int SerialSupervisor::connect(int socket, const sockaddr_in& peer) {
  return supervising([&] {
    const int error = session_->sockets.connect_own(socket, peer, session_->mono());
    await_packet_backlog();
    return error;
  });
}

int SerialSupervisor::listen(int socket) {
  return SocketCalls::listen_own(socket);
}

bool SerialSupervisor::run(node::Instant now, bool has_input) {
  machine_->disk_options.clock_rate = now.rate;
  const bool has_output = supervising([&] { return session_->run(reading_of(now), has_input); });
  machine_->disk.publish_syncs(std::max(now.mono, busy_until()) - now.error);
  return has_output;
}

raft::Time SerialSupervisor::busy_until() const {
  return node_time_of(session_->mono());
}

std::optional<raft::Time> SerialSupervisor::wake_at() const {
  const Session& session = *session_;
  const Nanos at = std::min({session.clock.next_deadline().value_or(Nanos::max()),
                             session.sockets.next_retransmit().value_or(Nanos::max()),
                             session.scheduler.next_turn().value_or(Nanos::max())});
  return at == Nanos::max() ? std::nullopt : std::optional(node_time_of(at));
}

std::vector<SerialSupervisor::LiveProcess> SerialSupervisor::processes() const {
  return session_ ? live_processes_of(session_->tasks) : std::vector<LiveProcess>();
}

void SerialSupervisor::notice_signals() {
  supervising([this] {
    session_->processes.expect_signals();
    session_->programs.settle();
  });
}

void SerialSupervisor::attend_debugger() {
  if (!session_) return;
  supervising([this] {
    session_->tasks.attend_debugger();
    session_->programs.settle();
  });
}

}  // namespace supervisor
