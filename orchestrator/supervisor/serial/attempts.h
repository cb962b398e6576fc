// SPDX-License-Identifier: Apache-2.0
// Tries a call without blocking, in the caller's own thread. That is for calls which depend on who
// makes them, or which the supervisor could not imitate.
#pragma once

#include <functional>
#include <optional>

#include "orchestrator/supervisor/serial/tasks.h"

namespace supervisor {

// Makes an open file non-blocking for a moment, in which no other thread of the node runs.
class NonBlocking {
 public:
  explicit NonBlocking(const SharedOpenFile& file);
  ~NonBlocking();
  NonBlocking(const NonBlocking&) = delete;
  NonBlocking& operator=(const NonBlocking&) = delete;

 private:
  const OpenFile* changed_ = nullptr;
};

struct Attempt {
  // Gets the arguments of the call. Returns its result, or nothing if it must wait.
  std::function<std::optional<std::int64_t>(Tracee&, Arguments)> act;
  // The arguments that are descriptors of `file` and `other_file` of the thread's progress. Those
  // are non-blocking during `act`, and have other descriptors if the first ones were closed.
  std::optional<std::size_t> file_argument{};
  std::optional<std::size_t> other_file_argument{};
  int on_signal = kRestartIfHandlerAsks;  // as in Blocking
  // A debugger keeps squall from tracing. If the call cannot block once `file` has these events of
  // poll(), the kernel then performs it.
  short ready_on = 0;
};

// Nothing if the call must wait now. Otherwise the answer may also be one after which the thread
// makes the call anew, since it can wait only in a new one.
std::optional<Answer> attempt_in_caller(Tasks& tasks, Thread& thread, const Attempt& attempt);

// For Attempt::act: the result, unless it is this error.
inline std::optional<std::int64_t> unless_error(int error, std::int64_t result) {
  return result == -error ? std::nullopt : std::optional(result);
}

// The file of the call's descriptor at its first attempt, kept in `kept`. Null if there is none.
const SharedOpenFile& file_of_call(SharedOpenFile& kept, const TimedCall& call,
                                   std::size_t argument);
bool still_has(const Caller& caller, int fd, const OpenFile& file);
bool is_ready_for(const OpenFile& file, short events);

// The wait of a call on a file. Its timeout counts from the first wait.
Blocking wait_for_file(Thread& thread, const TimedCall& call, const SharedOpenFile& file,
                       short events);
// The wait of a call that is tried again after ever longer pauses, and times out at `deadline`.
Blocking wait_to_retry(Thread& thread, const TimedCall& call, int on_signal, int timeout_error = 0);

}  // namespace supervisor
