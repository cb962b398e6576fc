// SPDX-License-Identifier: Apache-2.0
// Reads and writes on sockets, pipes and other streams under the scheduler. A call that may block
// is tried without blocking, and holds its open file until it ends.
#pragma once

#include "orchestrator/supervisor/serial/socket_calls.h"
#include "orchestrator/supervisor/socket_messages.h"

namespace supervisor {

class TransferCalls {
 public:
  TransferCalls(Tasks& tasks, SocketCalls& sockets, const Timestamps& timestamps)
      : tasks_(tasks), sockets_(sockets), timestamps_(timestamps) {}

  // For all of Handler::transfers but the next. Precondition: the thread's progress has the file of
  // the first argument, which is no regular one.
  Served serve(Thread& thread, const TimedCall& call);
  // For sendfile, splice and tee. Nothing if the call writes to a regular file, and need not wait
  // for its source.
  std::optional<Served> serve_copy(Thread& thread, const TimedCall& call);

 private:
  Served send(Thread& thread, const TimedCall& call, const Message& message, int flags);
  Served receive(Thread& thread, const TimedCall& call, const Message& message, int flags);
  Served receive_many(Thread& thread, const TimedCall& call);
  Served send_many(Thread& thread, const TimedCall& call);
  Served serve_vmsplice(Thread& thread, const TimedCall& call);

  Tasks& tasks_;
  SocketCalls& sockets_;
  const Timestamps& timestamps_;
};

}  // namespace supervisor
