// SPDX-License-Identifier: Apache-2.0
// Applies the disk model (node/disk/disk.h) to the real processes of one node. A seccomp filter
// hands their file calls to a thread of this process. The thread performs those that concern the
// node's state folder, as the model admits them, and lets the kernel perform all others. It
// can also give the processes a clock of their own (time/real_time_clock.h).
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/disk/faults.h"
#include "node/process/machine_lacks.h"
#include "node/protocol/machine_faults.h"
#include "orchestrator/supervisor/sync_watch.h"

namespace supervisor {

// Whether a kernel of this release, such as "6.12.9-1-amd64", may lack Linux commit cce436aafc2a.
// A signal can then make it restart a syscall that the supervisor has performed.
bool may_drop_answers(std::string_view release);
// The same for the running kernel.
bool kernel_may_drop_answers();

struct SupervisorSettings {
  std::filesystem::path folder;  // absolute; the supervisor creates it
  std::uint64_t seed = 0;
  bool reports_calls = false;
  bool sees_reads = false;                          // only disk_error needs them, and they are many
  bool guards_answers = kernel_may_drop_answers();  // it costs each call one more round trip
  bool serves_disk = true;
  bool serves_clock = false;
  std::filesystem::path host{};  // a program that keeps the true time
  SyncWatch syncs{};
  std::vector<std::string> private_dirs{};  // as in StateFolder
};

// Empty if this machine allows a supervisor. The first call tries it on a child process.
const node::MissingRequirements& supervisor_lacks();
// The same for a supervisor that serves the clock.
const node::MissingRequirements& own_clock_lacks();
// The first in words, with the remedy.
std::string why_no_supervisor();

// Only the main thread may call the members. They throw HarnessError.
class Supervisor {
 public:
  explicit Supervisor(const SupervisorSettings& settings);
  ~Supervisor();
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // For a new child, directly before its exec: puts it and its descendants under supervision. It is
  // async-signal-safe. Returns false, with errno, if that fails.
  bool enter() const noexcept;

  // See node::Disk. Held calls are retried after each.
  void order(const node::DiskOrder& order);
  void process_started();
  void process_stopping();
  // After a power loss, survivors of the ended process can no longer change the folder.
  void process_ended();
  // All changes so far become durable, as when the kernel writes its cache back.
  void write_back();
  // Empties the folder.
  void wipe();
  node::DiskExcuse excuse(bool copes_with_failed_syncs) const;

  // In effect when the call returns, until the process has ended. It needs `serves_clock`.
  void set_clock(const node::SetClock& clock);
  // Call it after a signal to the node's processes, which ends their timed waits.
  void notice_signals();

  // A thread that waits for the disk does not obey SIGSTOP before its call ends.
  bool holds_calls() const;

  // Readable when pop_reports() has news.
  int descriptor() const;
  std::vector<node::DiskReport> pop_reports();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace supervisor
