// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/syscall_trace.h"

#include <algorithm>
#include <cstring>

#include <fmt/format.h>

#include "orchestrator/supervisor/socket_messages.h"

namespace supervisor {
namespace {

// Others depend on the thread's signals, never return, or have no result of interest.
bool can_be_made_under_ptrace(const Thread& thread) {
  const auto& arguments = thread.request.notification.data.args;
  switch (thread.rule->handler) {
    case Handler::clock:
      return thread.syscall() == Syscall::epoll_wait || thread.syscall() == Syscall::poll ||
             (thread.syscall() == Syscall::epoll_pwait && arguments[4] == 0);
    case Handler::disk:
    case Handler::transfers:
    case Handler::file_times:
    case Handler::retried:
    case Handler::sockets:
      return true;
    default:
      return false;
  }
}

std::optional<std::size_t> path_argument_of(Syscall call) {
  switch (call) {
    case Syscall::open:
    case Syscall::stat:
    case Syscall::lstat:
    case Syscall::mkdir:
    case Syscall::unlink:
    case Syscall::rename:
      return 0;
    case Syscall::openat:
    case Syscall::fstatat:
    case Syscall::statx:
    case Syscall::mkdirat:
    case Syscall::unlinkat:
    case Syscall::renameat:
    case Syscall::renameat2:
      return 1;
    default:
      return std::nullopt;
  }
}

// Two runs often differ first in the data that they move.
std::string digest_of_data(const Thread& thread, std::int64_t result) {
  const Syscall call = thread.syscall();
  const bool has_buffer = call == Syscall::read || call == Syscall::write ||
                          call == Syscall::pwrite || call == Syscall::sendto ||
                          call == Syscall::recvfrom;
  if (!has_buffer || result <= 0) return {};
  const std::span<char> bytes = transfer_buffer(static_cast<std::size_t>(result));
  if (!thread.caller().read(thread.request.notification.data.args[1], bytes.data(), bytes.size()))
    return {};
  return fmt::format(" #{:08x}", std::hash<std::string_view>()({bytes.data(), bytes.size()}) >> 32);
}

std::string call_text(const Thread& thread) {
  constexpr std::int32_t kMaxDecimal = 1 << 20;
  const seccomp_data& data = thread.request.notification.data;
  std::string text = syscall_name(data.nr) + '(';
  for (std::size_t i = 0; i < thread.rule->arguments; ++i) {
    const std::uint64_t value = data.args[i];
    const auto small = static_cast<std::int32_t>(value);
    const bool is_number = (value >> 32 == 0 || value >> 32 == UINT32_MAX) &&
                           small > -kMaxDecimal && small < kMaxDecimal;
    const auto path =
        path_argument_of(thread.syscall()) == i ? thread.caller().read_path(value) : std::nullopt;
    text += i == 0 ? "" : ", ";
    text += path        ? fmt::format("{:?}", *path)
            : is_number ? std::to_string(small)
                        : fmt::format("{:#x}", value);
  }
  return text + ')';
}

std::string result_text(const Answer& answer) {
  if (answer.kind == Answer::Kind::pass) return "?";
  if (answer.value <= -kRestartIfHandlerAsks && answer.value >= -kRestartIfNoHandler)
    return "interrupted";
  const char* const error =
      answer.value < 0 ? ::strerrorname_np(static_cast<int>(-answer.value)) : nullptr;
  return error != nullptr ? error : std::to_string(answer.value);
}

}  // namespace

SyscallTrace::~SyscallTrace() {
  try {
    flush();
  } catch (const std::system_error&) {  // the run's other files report a full disk
  }
}

void SyscallTrace::flush() {
  file_.append(std::exchange(unwritten_, {}));
}

Answer SyscallTrace::add(Tasks& tasks, Thread& thread, const Answer& answer,
                         std::chrono::microseconds time) {
  constexpr std::size_t kBufferBytes = 1 << 16;
  if (thread.progress.is_restarting) return answer;
  const std::string call = call_text(thread);
  Answer known = answer;
  // A thread that stops would take a signal that is meant for another.
  if (answer.kind == Answer::Kind::pass && can_be_made_under_ptrace(thread) &&
      thread.caller().signals().pending() == 0 && tasks.try_stop(thread) != nullptr) {
    thread.progress = {};
    const seccomp_data& data = thread.request.notification.data;
    known = result_of(thread.tracee->call(data.nr, arguments_of(data)));
  }
  unwritten_ += fmt::format("{} {} {} = {}{}\n", time.count(), thread.id, call, result_text(known),
                            digest_of_data(thread, known.value));
  if (unwritten_.size() >= kBufferBytes) flush();
  return known;
}

}  // namespace supervisor
