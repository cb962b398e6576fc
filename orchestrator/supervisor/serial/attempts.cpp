// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/attempts.h"

#include <algorithm>
#include <vector>

#include <sys/syscall.h>

namespace supervisor {

NonBlocking::NonBlocking(const SharedOpenFile& file) {
  if (!file || file->handle.is_regular()) return;
  if ((::fcntl(file->get(), F_GETFL) & O_NONBLOCK) == 0 &&
      ::fcntl(file->get(), F_SETFL, file->flags | O_NONBLOCK) == 0)
    changed_ = file.get();
}

NonBlocking::~NonBlocking() {
  const int error = errno;
  if (changed_ != nullptr) ::fcntl(changed_->get(), F_SETFL, changed_->flags & ~O_NONBLOCK);
  errno = error;
}

const SharedOpenFile& file_of_call(SharedOpenFile& kept, const TimedCall& call,
                                   std::size_t argument) {
  if (!kept) kept = call.caller.open_file(call.integer(argument));
  return kept;
}

bool still_has(const Caller& caller, int fd, const OpenFile& file) {
  const SharedOpenFile now = caller.open_file(fd);
  return now && now->handle.id() == file.handle.id() &&
         (now->flags & O_ACCMODE) == (file.flags & O_ACCMODE);
}

bool is_ready_for(const OpenFile& file, short events) {
  pollfd watched{file.get(), events, 0};
  return ::poll(&watched, 1, 0) > 0;
}

std::optional<Answer> attempt_in_caller(Tasks& tasks, Thread& thread, const Attempt& attempt) {
  CallProgress& progress = thread.progress;
  if (std::exchange(progress.is_restarting, false)) return std::nullopt;
  if (attempt.ready_on != 0 && tasks.try_stop(thread) == nullptr) {
    if (!progress.file->blocks() || is_ready_for(*progress.file, attempt.ready_on))
      return Answer::pass();
    progress.is_restarting = true;
    return Answer::hold();
  }
  Arguments arguments = arguments_of(thread.request.notification.data);
  std::vector<std::uint64_t> lent;
  const auto lend = [&](std::optional<std::size_t> argument, const SharedOpenFile& file) {
    if (!argument || still_has(thread.caller(), static_cast<int>(arguments.at(*argument)), *file))
      return;
    arguments.at(*argument) =
        lent.emplace_back(static_cast<std::uint64_t>(thread.request.inject_fd(file->get(), true)));
  };
  lend(attempt.file_argument, progress.file);
  lend(attempt.other_file_argument, progress.other_file);
  Tracee& tracee = tasks.stop(thread);
  std::optional<std::int64_t> result;
  {
    const NonBlocking first(attempt.file_argument ? progress.file : nullptr);
    const NonBlocking second(attempt.other_file_argument ? progress.other_file : nullptr);
    result = attempt.act(tracee, arguments);
  }
  for (const std::uint64_t fd : lent)
    tracee.call(SYS_close, {fd, 0, 0, 0, 0, kFilterBypass});
  if (result) return result_of(*result);
  // A signal that is pending ends the call here, as it would end its wait.
  if (progress.done > 0 && tracee.has_signal())
    return result_of(static_cast<std::int64_t>(progress.done));
  progress.is_restarting = true;
  return Answer::error(attempt.on_signal == EINTR ? kRestartIfNoHandler : attempt.on_signal);
}

Blocking wait_for_file(Thread& thread, const TimedCall& call, const SharedOpenFile& file,
                       short events) {
  CallProgress& progress = thread.progress;
  Blocking blocking = until_ready(call, file, events);
  if (!progress.deadline) progress.deadline = blocking.wait.deadline;
  if (blocking.wait.deadline) blocking.wait.deadline = progress.deadline;
  blocking.transferred = static_cast<std::int64_t>(progress.done);
  ++progress.waits;
  return blocking;
}

Blocking wait_to_retry(Thread& thread, const TimedCall& call, int on_signal, int timeout_error) {
  constexpr std::chrono::microseconds kFirstPause{125};
  constexpr unsigned kMaxDoublings = 7;
  CallProgress& progress = thread.progress;
  const Nanos pause = kFirstPause * (1 << std::min(progress.waits++, kMaxDoublings));
  Blocking blocking{.wait = {Deadline::after(call.now, pause)},
                    .on_signal = on_signal,
                    .transferred = static_cast<std::int64_t>(progress.done),
                    .is_served_again = true};
  if (progress.deadline && progress.deadline->on_mono(call.now) <= call.now.mono + pause) {
    blocking.wait.deadline = progress.deadline;
    blocking.on_timeout = -timeout_error;
  }
  return blocking;
}

}  // namespace supervisor
