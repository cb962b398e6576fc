// SPDX-License-Identifier: Apache-2.0
// Answers or blocks each trapped syscall under the scheduler. It dispatches them to the disk, the
// clock and the other parts, as the syscall table says.
#pragma once

#include <optional>

#include "orchestrator/supervisor/disk_calls.h"
#include "orchestrator/supervisor/serial/process_calls.h"
#include "orchestrator/supervisor/serial/transfer_calls.h"
#include "orchestrator/supervisor/time/file_times.h"
#include "raft/random.h"

namespace supervisor {

struct DiskOptions {
  std::chrono::microseconds sync_latency{};  // a sync takes from half of it to all of it
  bool sees_reads = false;
  double clock_rate = 1;
};

class SerialCalls {
 public:
  struct Parts {
    DiskCalls& disk;
    const DiskOptions& disk_options;
    NodeClock& clock;
    Tasks& tasks;
    ProcessCalls& processes;
    SocketCalls& sockets;
    Unmodelled& unmodelled;
    bool sysmon_doze = true;
  };

  SerialCalls(const Parts& parts, std::uint64_t seed)
      : parts_(parts),
        random_(seed),
        transfers_(parts.tasks, parts.sockets, parts.clock.timestamps),
        file_changes_(parts.clock.timestamps) {}
  void reseed(std::uint64_t seed) { random_ = raft::Random(seed); }

  Served serve(Thread& thread, const TimedCall& call);
  // Call it when the thread has had its answer. The kernel may go on with the call's work in real
  // time, which must be over before anything else happens.
  void await_kernel();
  // Whether a program has asked for SIGIO or the like, which no trapped call sends.
  bool may_signal_on_io() const { return may_signal_on_io_; }

 private:
  // The ring in the caller's memory, in which the kernel completes the requests of io_submit.
  struct Completions {
    pid_t tid = 0;
    std::uint64_t ring = 0;
    std::uint32_t tail = 0;
    std::uint64_t count = 0;
  };

  Served dispatch(Thread& thread, const TimedCall& call);
  Served serve_transfer(Thread& thread, const TimedCall& call);
  Served serve_file_call(Thread& thread, const TimedCall& call);
  Served serve_shared_mapping(Thread& thread, const TimedCall& call);
  Served serve_on_disk(const TimedCall& call);
  Answer serve_new_code(Thread& thread, const TimedCall& call);
  Answer serve_descriptor_change(const Thread& thread, const TimedCall& call);

  Parts parts_;
  raft::Random random_;
  TransferCalls transfers_;
  FileChanges file_changes_;
  bool may_have_fifos_ = false;
  bool may_signal_on_io_ = false;
  std::optional<Completions> submitted_;
};

}  // namespace supervisor
