// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/serial_calls.h"

#include <algorithm>

#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/serial/address_layout.h"
#include "orchestrator/supervisor/serial/attempts.h"
#include "orchestrator/supervisor/serial/deterministic_syscalls.h"
#include "orchestrator/supervisor/serial/idle_waits.h"
#include "orchestrator/supervisor/serial/retried_calls.h"
#include "orchestrator/supervisor/serial/watchdog.h"
#include "orchestrator/supervisor/time/cycle_counter.h"
#include "orchestrator/supervisor/time/vdso.h"

namespace supervisor {
namespace {

using std::chrono::microseconds;

bool opens_for_change(const TimedCall& call) {
  return (call.integer(call.syscall == Syscall::open ? 1 : 2) & (O_CREAT | O_TRUNC)) != 0;
}

bool moves_or_removes_name(Syscall call) {
  return call == Syscall::rename || call == Syscall::renameat || call == Syscall::renameat2 ||
         call == Syscall::unlink || call == Syscall::unlinkat || call == Syscall::rmdir;
}

bool reads(Syscall call) {
  return call == Syscall::read || call == Syscall::readv;
}

}  // namespace

Served SerialCalls::serve(Thread& thread, const TimedCall& call) {
  if (std::exchange(thread.process->has_new_program, false)) seed_new_program(call.caller, random_);
  const bool yields = call.syscall == Syscall::yield || thread.parked;
  Served served = yields ? pause_after_yield(thread, call) : dispatch(thread, call);
  if (!yields) end_yields(thread, served);
  auto* const blocking = std::get_if<Blocking>(&served);
  if (blocking == nullptr) return served;
  for (const Blocking::Watched& one : blocking->watched) {
    if (parts_.processes.signal_files().on_watched(*one.file, *thread.process) &&
        blocking->has_ready_descriptor())
      return Answer::pass();
  }
  if (thread.process->is_go && parts_.sysmon_doze)
    adjust_go_waits(parts_.tasks, parts_.clock.held, thread, call, *blocking);
  lengthen_sleep(call, *blocking);
  return served;
}

Served SerialCalls::dispatch(Thread& thread, const TimedCall& call) {
  switch (call.handler) {
    case Handler::transfers:
      return serve_transfer(thread, call);
    case Handler::disk:
      return serve_file_call(thread, call);
    case Handler::code:
      return serve_new_code(thread, call);
    case Handler::processes:
      return parts_.processes.serve(thread, call);
    case Handler::retried:
      return serve_retried_call(parts_.tasks, parts_.clock.held, thread, call);
    case Handler::sockets:
      return parts_.sockets.serve(thread, call);
    case Handler::descriptors:
      return serve_descriptor_change(thread, call);
    case Handler::unseen:
      return Answer::pass();
    case Handler::machine:
      return serve_machine_call(call, random_);
    default:
      return parts_.clock.serve(call);
  }
}

Served SerialCalls::serve_transfer(Thread& thread, const TimedCall& call) {
  if (call.syscall == Syscall::sendfile || call.syscall == Syscall::splice ||
      call.syscall == Syscall::tee) {
    if (std::optional<Served> served = transfers_.serve_copy(thread, call))
      return *std::move(served);
    return call.syscall == Syscall::tee ? Answer::pass() : serve_on_disk(call);
  }
  const SharedOpenFile& file = file_of_call(thread.progress.file, call, 0);
  if (!file) return Answer::pass();
  PlainSockets& plain = thread.process->plain_sockets;
  if (file->type == SOCK_STREAM && !file->blocks() && call.argument(0) < plain.size() &&
      thread.progress.waits == 0)
    plain.set(call.argument(0));
  if (file->handle.is_regular() || file->handle.is_folder()) {
    const bool writes = call.syscall == Syscall::write || call.syscall == Syscall::writev ||
                        call.syscall == Syscall::pwritev2;
    const bool is_seen = writes || (reads(call.syscall) && parts_.disk_options.sees_reads);
    return is_seen ? serve_on_disk(call) : Answer::pass();
  }
  if (reads(call.syscall)) {
    if (const std::optional<Answer> answer = serve_random_device(call, file->handle, random_))
      return *answer;
    SignalFiles& signal_files = parts_.processes.signal_files();
    if (signal_files.has(*file)) return signal_files.serve_read(thread, call);
  }
  return transfers_.serve(thread, call);
}

Served SerialCalls::serve_file_call(Thread& thread, const TimedCall& call) {
  if (call.syscall == Syscall::foreign)
    refuse_to_simulate(call.caller, "makes a system call of another architecture");
  // Looking at each file that is opened would be slow.
  may_have_fifos_ =
      may_have_fifos_ || call.syscall == Syscall::mknod || call.syscall == Syscall::mknodat;
  if (moves_or_removes_name(call.syscall)) {
    for (auto& [id, process] : parts_.tasks.processes())
      process.files.clear();
  }
  if (const std::optional<Answer> answer = serve_machine_file(call, random_)) return *answer;
  if (call.syscall == Syscall::mmap) return serve_shared_mapping(thread, call);
  if (call.syscall != Syscall::open && call.syscall != Syscall::openat) return serve_on_disk(call);
  if (std::optional<Served> served = may_have_fifos_ ? serve_fifo_open(thread, call) : std::nullopt)
    return *std::move(served);
  return opens_for_change(call) ? serve_on_disk(call) : Answer::pass();
}

Served SerialCalls::serve_shared_mapping(Thread& thread, const TimedCall& call) {
  Served served = serve_on_disk(call);
  const auto* const answer = std::get_if<Answer>(&served);
  if (answer == nullptr || answer->kind != Answer::Kind::pass) return served;
  const Arguments arguments = arguments_of(call.request.notification.data);
  const std::optional<std::uint64_t> address = fixed_address_for(call.caller, arguments);
  Tracee* const tracee = address ? parts_.tasks.try_stop(thread) : nullptr;
  return tracee != nullptr ? result_of(map_at(*tracee, arguments, *address)) : *answer;
}

Served SerialCalls::serve_on_disk(const TimedCall& call) {
  const auto most = static_cast<std::uint64_t>(parts_.disk_options.sync_latency.count());
  file_changes_.before(call);
  const Answer answer = parts_.disk.serve(
      call.request, call.syscall, call.caller, std::chrono::floor<microseconds>(call.now.mono),
      {microseconds(random_.between(most / 2, most)), parts_.disk_options.clock_rate});
  if (answer.kind == Answer::Kind::hold) {
    file_changes_.after(call.now.wall());
    Blocking blocking{.on_signal = 0, .is_served_again = true};
    if (call.request.wake_at() != node::kHangs) blocking.wait.deadline = {call.request.wake_at()};
    return blocking;
  }
  if (answer.kind != Answer::Kind::pass) return answer;
  if (call.syscall == Syscall::io_submit) {
    if (const std::optional<AioRing> ring = call.caller.load<AioRing>(call.argument(0)))
      submitted_ = {call.caller.thread(), call.argument(0), ring->tail, call.argument(1)};
  }
  // The model has made the data durable. No real disk needs to.
  const bool syncs_all = call.syscall == Syscall::sync || call.syscall == Syscall::syncfs;
  if (syncs_all || call.syscall == Syscall::msync) return result_of(0);
  if (call.syscall != Syscall::fsync) return answer;
  const SharedOpenFile file = call.caller.open_file(call.integer(0));
  const bool can_be_synced = file && (file->flags & O_PATH) == 0 &&
                             (file->handle.is_regular() || file->handle.is_folder());
  return can_be_synced ? result_of(0) : answer;
}

Answer SerialCalls::serve_new_code(Thread& thread, const TimedCall& call) {
  // The loader closes each library that it has mapped, and later protects one after the other.
  std::optional<std::vector<Mapping>>& code = thread.process->code;
  const bool may_be_new = !code || call.syscall == Syscall::program_start;
  if (may_be_new) code = code_mappings(call.caller);
  hide_hardware_random(call, code.value());
  if (!may_be_new) return Answer::pass();
  replace_counter_reads(call.caller, code.value(), ClockUse::virtual_time, parts_.unmodelled,
                        [&] { return parts_.tasks.try_stop(thread); });
  return thread.tracee ? Answer::error(kRestartInAnyCase) : Answer::pass();
}

// Processes may share their descriptors, so the copies of all are dropped.
Answer SerialCalls::serve_descriptor_change(const Thread& thread, const TimedCall& call) {
  const bool sets_async = call.syscall == Syscall::set_flags && call.integer(1) == F_SETFL &&
                          (call.integer(2) & O_ASYNC) != 0;
  may_signal_on_io_ = may_signal_on_io_ || sets_async || call.syscall == Syscall::signal_on_io;
  if (call.syscall == Syscall::close) parts_.sockets.note_linger(call);
  if (call.syscall == Syscall::close) thread.process->code.reset();
  SignalFiles& signal_files = parts_.processes.signal_files();
  if (call.syscall == Syscall::epoll_ctl && !signal_files.is_empty()) {
    if (const SharedOpenFile file = call.caller.open_file(call.integer(2)))
      signal_files.on_watched(*file, *thread.process);
  }
  for (auto& [id, process] : parts_.tasks.processes()) {
    if (call.syscall == Syscall::close) process.forget_descriptor(call.integer(0));
    if (call.syscall == Syscall::dup2) process.forget_descriptor(call.integer(1));
    if (call.syscall == Syscall::close_range || call.syscall == Syscall::set_flags)
      process.forget_descriptors();
  }
  return Answer::pass();
}

// A request that the kernel has rejected never completes.
void SerialCalls::await_kernel() try {
  constexpr int kTimeoutMs = 2000;
  file_changes_.after(parts_.clock.page.read().wall());
  if (!submitted_) return;
  const Completions awaited = *std::exchange(submitted_, {});
  for (int waited = 0; waited < kTimeoutMs; ++waited) {
    const AioRing ring = Caller(awaited.tid).load<AioRing>(awaited.ring).value_or(AioRing{});
    if (ring.size == 0 || ring.completed_since(awaited.tail) >= awaited.count) return;
    ::poll(nullptr, 0, 1);
  }
} catch (const Unreachable&) {  // the process has ended
}

}  // namespace supervisor
