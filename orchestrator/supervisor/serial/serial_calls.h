// SPDX-License-Identifier: Apache-2.0
// Answers or blocks each trapped syscall under the scheduler. It dispatches them to the disk, the
// clock and the other parts.
#pragma once

#include <optional>

#include "orchestrator/supervisor/disk_calls.h"
#include "orchestrator/supervisor/serial/process_calls.h"
#include "orchestrator/supervisor/serial/socket_calls.h"
#include "raft/random.h"

namespace cluster::supervision {

struct DiskOptions {
  std::chrono::microseconds sync_latency{};  // a sync takes from half of it to all of it
  bool sees_reads = false;
};

class SerialCalls {
 public:
  SerialCalls(DiskCalls& disk, DiskOptions disk_options, NodeClock& clock, ProcessCalls& processes,
              std::uint64_t seed)
      : disk_(disk),
        disk_options_(disk_options),
        clock_(clock),
        processes_(processes),
        random_(seed),
        ports_(random_.next()) {}
  void reseed(std::uint64_t seed) { random_ = raft::Random(seed); }

  Served serve(Thread& thread, const TimedCall& call);
  // Call it when the thread has had its answer. The kernel may go on with the call's work in real
  // time, which must be over before anything else happens.
  void await_kernel();

 private:
  // The ring in the caller's memory, in which the kernel completes the requests of io_submit.
  struct Completions {
    pid_t tid = 0;
    std::uint64_t ring = 0;
    std::uint32_t tail = 0;
    std::uint64_t count = 0;
  };

  Served serve_descriptor(Thread& thread, const TimedCall& call);
  Served serve_on_disk(const TimedCall& call);
  Served serve_by_clock(const TimedCall& call);

  DiskCalls& disk_;
  const DiskOptions disk_options_;
  NodeClock& clock_;
  ProcessCalls& processes_;
  raft::Random random_;
  Ports ports_;
  std::optional<Completions> submitted_;
};

}  // namespace cluster::supervision
