// SPDX-License-Identifier: Apache-2.0
// Runs the processes of one node in virtual time. A seccomp filter traps each syscall that may
// block, and the supervisor lets one thread run at a time. The seed decides which, so runs are
// deterministic. It has no thread of its own: the processes run only within run().
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <netinet/in.h>
#include <sys/types.h>

#include "node/disk/disk.h"
#include "node/server/evidence.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/serial/local_timestamps.h"
#include "orchestrator/supervisor/sync_watch.h"

namespace supervisor {

class Filter;

struct SerialSettings {
  std::filesystem::path folder{};           // for the disk model; the supervisor creates it
  std::string alias{};                      // where the processes have that folder
  std::vector<std::string> private_dirs{};  // as in StateFolder
  std::filesystem::path first_file{};       // of the run; the nodes see newer ones in virtual time
  std::uint64_t disk_seed = 0;
  bool reports_calls = false;
  bool sees_reads = false;
  bool sysmon_doze = true;
  std::chrono::microseconds sync_latency{};  // the max, without a fault
  std::filesystem::path syscall_trace{};     // none if it is empty
  SyncWatch syncs{};
};

// The caller and all processes must be pinned to one CPU. The functions throw HarnessError.
class SerialSupervisor {
 public:
  // The caller runs the other nodes after this much of a node's time.
  static constexpr std::chrono::microseconds kSlice{250};

  explicit SerialSupervisor(const SerialSettings& settings);
  ~SerialSupervisor();
  SerialSupervisor(const SerialSupervisor&) = delete;

  // ---- The disk, which outlives the processes. As in Supervisor.
  node::Disk& disk();
  void order(const node::DiskOrder& order);
  void process_stopping();
  void process_ended();
  void write_back();
  void wipe();

  // ---- One start of the node.
  // The scheduler may hold a thread that is ready for up to `max_starvation`.
  void boot(std::uint64_t seed, std::chrono::microseconds max_starvation);
  void use(LocalTimestamps timestamps);
  // Kills all programs.
  void halt() noexcept;
  // Reports that the run may not repeat. `cause` continues "n1's ...".
  void note_real_time(std::string_view cause);
  void reseed(std::uint64_t seed);

  // A program is a process with its descendants, as with node::Child. `spawn` forks a child of this
  // process, which calls `enter` directly before its exec. That closes all but its stdio. The
  // program keeps a copy of `output` until it is over.
  using Enter = std::function<bool()>;
  int start(const std::function<pid_t(const Enter& enter)>& spawn, int output);
  // In place of start(), for a child that has had its exec, and that enters filter() by itself.
  int adopt(pid_t child, int output);
  const Filter& filter() const;
  void signal(int program, int number);
  void pause(int program, bool is_paused);
  struct End {
    int status = 0;
    bool left_descendants = false;
    std::string costs{};  // "210 ms of processor time and 9120 trapped calls (futex 5002, ...)"
  };
  // Kills the program unless it is over, and forgets it.
  End collect(int program);
  void kill_all();
  // It grows whenever a program begins to listen on a TCP port, or ends. It is 0 before the first
  // listens.
  std::uint64_t listener_changes() const;
  // The addresses of its TCP listeners, also those of IPv4. Nothing if it has lost track of one.
  std::optional<std::vector<sockaddr_in6>> listeners() const;
  // For the caller's own TCP sockets in the node's network, which must be as deterministic as those
  // of its programs. They return 0 or an errno.
  int connect(int socket, const sockaddr_in& peer);
  static int listen(int socket);

  // Runs threads until all block, or for one slice. Their clock is then ahead of `now`.
  // `has_input`: the caller may have used their descriptors since the last call. Returns whether
  // they may have used the caller's.
  bool run(node::Instant now, bool has_input);
  // These are times on the node's monotonic clock.
  raft::Time busy_until() const;
  std::optional<raft::Time> wake_at() const;

  // ---- For debuggers.
  // A thread that has spun, and rests in a syscall of the supervisor's making.
  struct Spin {
    cpu::Position at;  // in its loop
    std::uint64_t parked_pc = 0;
  };
  struct LiveProcess {
    pid_t pid = 0;
    int program = 0;
    std::vector<Spin> spins{};
  };
  std::vector<LiveProcess> processes() const;
  // Call it often between calls of run() while a debugger is attached or attaching. It returns when
  // the debugger has no thread stopped.
  void attend_debugger();
  // Call it after a signal that signal() has not sent.
  void notice_signals();

 private:
  class Session;
  struct Machine;
  std::unique_ptr<Machine> machine_;
  std::unique_ptr<Session> session_;  // from boot() until halt()
};

}  // namespace supervisor
