// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/tracee.h"

#include <algorithm>
#include <csignal>

#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "orchestrator/supervisor/time/timed_call.h"
#include "orchestrator/supervisor/wait_alarm.h"
#include "raft/assert.h"

namespace supervisor {
namespace {

constexpr int kSyscallStop = SIGTRAP | 0x80;
constexpr int kInterruptStop = SIGTRAP | PTRACE_EVENT_STOP << 8;
constexpr std::uint64_t kRedZoneBytes = 128;
constexpr std::chrono::seconds kMaxStopWait{20};

void request_of_tracer(__ptrace_request request, pid_t tid, std::uintptr_t address = 0,
                       const void* data = nullptr) {
  if (::ptrace(request, tid, address, data) != 0)
    throw Unreachable("ptrace: " + std::generic_category().message(errno));
}

// Returns false if the thread has another tracer.
bool seize_and_interrupt(pid_t tid) {
  if (::ptrace(PTRACE_SEIZE, tid, nullptr, long{PTRACE_O_TRACESYSGOOD}) != 0) {
    if (errno == EPERM) return false;
    throw Unreachable("ptrace: " + std::generic_category().message(errno));
  }
  request_of_tracer(PTRACE_INTERRUPT, tid);
  return true;
}

// Only the tracee runs, so the next notification is its own.
void pass_next_call(Listener& listener) {
  Request request{&listener};
  const auto give_up_at = std::chrono::steady_clock::now() + kMaxStopWait;
  const WaitAlarm::Guard guard;
  while (::ioctl(listener.descriptor.get(), SECCOMP_IOCTL_NOTIF_RECV, &request.notification) < 0) {
    // ENOENT is left over from a call that a signal has withdrawn.
    if ((errno != EINTR && errno != ENOENT) || std::chrono::steady_clock::now() > give_up_at)
      throw Unreachable("a traced thread has not made its call");
  }
  send_answer(request, Answer::pass());
}

}  // namespace

Arguments arguments_of(const seccomp_data& call) {
  Arguments arguments{};
  std::ranges::copy(call.args, arguments.begin());
  return arguments;
}

// The kernel stops a thread for its tracer before it delivers any signal.
std::unique_ptr<Tracee> Tracee::of_held(const Request& request, const Filter* filter) {
  const auto tid = static_cast<pid_t>(request.notification.pid);
  if (!seize_and_interrupt(tid)) return nullptr;
  auto tracee = std::make_unique<Tracee>(tid);
  tracee->listener_ = request.listener;
  tracee->filter_ = filter;
  send_answer(request, Answer::error(kRestartInAnyCase));
  tracee->await_stop();
  tracee->held_call_ = request.notification.data;
  tracee->held_ = tracee->registers();
  return tracee;
}

std::unique_ptr<Tracee> Tracee::of_running(pid_t tid) {
  if (!seize_and_interrupt(tid)) return nullptr;
  auto tracee = std::make_unique<Tracee>(tid);
  // It may have faulted just then.
  if (const int stop = tracee->await_stop(); stop != kInterruptStop) {
    tracee->signal_ = stop;
    return nullptr;
  }
  return tracee;
}

Tracee::~Tracee() {
  if (own_mask_) ::ptrace(PTRACE_SETSIGMASK, tid_, sizeof *own_mask_, &*own_mask_);
  if (::ptrace(PTRACE_DETACH, tid_, nullptr, long{signal_}) == 0) return;
  // It was killed, or hangs. A process cannot end before the tracer has reaped its other threads.
  const bool is_leader = ::tgkill(tid_, tid_, 0) == 0;
  if (::kill(tid_, SIGKILL) != 0 || is_leader) return;
  while (::waitpid(tid_, nullptr, __WALL) < 0 && errno == EINTR) {
  }
}

int Tracee::await_stop() const {
  const auto give_up_at = std::chrono::steady_clock::now() + kMaxStopWait;
  siginfo_t info{};
  const WaitAlarm::Guard guard;
  // A thread that has died is no candidate without WEXITED, and the call fails.
  while (::waitid(P_PID, static_cast<id_t>(tid_), &info, WSTOPPED | __WALL) != 0) {
    if (errno != EINTR) throw Unreachable("a thread has ended while squall traced it");
    if (std::chrono::steady_clock::now() > give_up_at)
      throw Unreachable("a thread has blocked while squall traced it");
  }
  return info.si_status;
}

void Tracee::set_mask(std::uint64_t blocked) {
  request_of_tracer(PTRACE_SETSIGMASK, tid_, sizeof blocked, &blocked);
}

void Tracee::restore_mask() {
  if (own_mask_) set_mask(*std::exchange(own_mask_, {}));
}

std::int64_t Tracee::call(int number, const Arguments& arguments) {
  if (!own_mask_) {
    request_of_tracer(PTRACE_GETSIGMASK, tid_, sizeof(std::uint64_t), &own_mask_.emplace());
    set_mask(~0ULL);
  }
  has_left_first_stop_ = true;
  seccomp_data call = held_call_;
  call.nr = number;
  std::ranges::copy(arguments, std::begin(call.args));
  set_registers(cpu::before_call(held_, call));
  const bool is_trapped = filter_ != nullptr && filter_->rule_of(call) != nullptr;
  for (const bool is_entered : {false, true}) {
    request_of_tracer(PTRACE_SYSCALL, tid_);
    if (is_entered && is_trapped) pass_next_call(*listener_);
    if (await_stop() != kSyscallStop) throw Unreachable("a traced thread has got a signal");
  }
  return cpu::result_in(registers());
}

void Tracee::call_from(std::uint64_t instruction) {
  held_ = registers();
  held_call_.instruction_pointer = instruction + cpu::syscall_instruction_bytes();
}

std::uint64_t Tracee::scratch(const void* bytes, std::size_t size) {
  RAFT_ASSERT(size <= kScratchBytes);
  const std::uint64_t address =
      (cpu::position_in(held_).sp - kRedZoneBytes - kScratchBytes) & ~7ULL;
  const Caller caller(tid_);
  // Only a fault of the thread itself grows its stack.
  if (!under_scratch_ && !caller.load<char>(address))
    call(SYS_clock_getres, {CLOCK_MONOTONIC, address});
  // On a small stack, such as a goroutine's, the place may belong to something else.
  if (!under_scratch_) under_scratch_ = caller.load<std::array<char, kScratchBytes>>(address);
  if (!under_scratch_ || !caller.write(address, bytes, size))
    throw Unreachable("use the stack of a traced thread");
  return address;
}

bool Tracee::has_signal() const {
  const Caller::Signals now = Caller(tid_).signals();
  return (now.pending() & ~own_mask_.value_or(now.blocked)) != 0;
}

void Tracee::finish(std::int64_t result) {
  if (under_scratch_) {
    const auto before = *under_scratch_;
    scratch(before.data(), before.size());
  }
  if (!asks_for_restart(result)) {
    set_registers(cpu::after_call(held_, held_call_, result));
  } else if (has_left_first_stop_ || result != -kRestartInAnyCase) {
    // The kernel acts on such a code only on its way from a syscall to deliver signals. It may then
    // restore the first argument from its own copy, which this call sets.
    call(SYS_getpid, arguments_of(held_call_));
    set_registers(cpu::after_call(held_, held_call_, result));
    request_of_tracer(PTRACE_INTERRUPT, tid_);
    request_of_tracer(PTRACE_CONT, tid_);
    await_stop();
  }
  restore_mask();
}

bool Tracee::step() {
  // The kernel would drop the program's handler of a SIGTRAP that is blocked.
  if (!own_mask_) {
    request_of_tracer(PTRACE_GETSIGMASK, tid_, sizeof(std::uint64_t), &own_mask_.emplace());
    set_mask(*own_mask_ & ~bit_of_signal(SIGTRAP));
  }
  request_of_tracer(PTRACE_SINGLESTEP, tid_);
  const int stop = await_stop();
  if (stop != SIGTRAP) signal_ = stop;
  return stop == SIGTRAP;
}

}  // namespace supervisor
