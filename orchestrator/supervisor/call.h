// SPDX-License-Identifier: Apache-2.0
// One trapped syscall on its way through the disk model.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/disk/disk.h"
#include "node/process/sync_counter.h"
#include "orchestrator/supervisor/caller.h"
#include "orchestrator/supervisor/filter.h"
#include "orchestrator/supervisor/signal_tracer.h"
#include "orchestrator/supervisor/state_folder.h"

namespace supervisor {

// The calls of one started process and of its descendants arrive here.
struct Listener {
  proxy::Descriptor descriptor;
  SignalTracer tracer;
  bool guards_answers = false;  // see Request::guard_answer()
  bool may_see_eintr = false;   // a process that needs the tracer has none
  bool is_cut_off = false;      // by a power loss
  bool maps_files = false;      // of the folder, in a way that mprotect could make writable
  std::optional<std::uint64_t> next_id{};      // of a notification, if the kernel withdraws none
  std::optional<FileStatus> synced_outside{};  // the file of the last sync outside the folder
  std::set<std::string> reported{};            // the texts of report_once()
  node::FilesElsewhere elsewhere = node::FilesElsewhere::none;
};

// The first half of a synchronous write, whose sync is still to come.
struct Written {
  std::int64_t bytes = 0;
  std::optional<off_t> moved_from{};  // the offset of the descriptor before, if the write used it
  node::FileRange range{};
};

// All that is kept of a call while it waits. It is decoded again for each attempt, because its
// descriptors and paths may lead elsewhere by then.
struct Request {
  // Whether the caller still waits. If so, its TID has not been reused.
  bool is_alive() const;
  // Makes sure that the caller gets the answer, whatever signal arrives. Returns false if the
  // kernel does not react as expected.
  bool guard_answer() const;
  // Returns the number of the caller's new descriptor for this file, or a negative errno value.
  std::int64_t inject_fd(int file, bool closes_on_exec) const;
  // The next part of the call has a delay of its own.
  void begin_next_part() {
    *this = {.listener = listener, .notification = notification, .served_blocks = served_blocks};
  }
  std::chrono::microseconds wake_at() const { return std::min(due, poll_again_at); }

  Listener* listener = nullptr;
  seccomp_notif notification{};
  std::chrono::microseconds due = node::kHangs;  // on the monotonic clock
  bool needs_delay = true;                       // from the disk; it can only bring `due` forward
  bool has_waited = false;
  bool is_guarded = false;
  std::chrono::microseconds poll_again_at = node::kHangs;  // for the data of an empty pipe
  std::optional<Written> written{};
  std::int64_t served_blocks = 0;  // of an io_submit
};

// The kernel turns these results into EINTR or into a restart of the call. Only a thread with a
// signal may get them.
inline constexpr int kRestartIfHandlerAsks = 512;  // ERESTARTSYS
inline constexpr int kRestartInAnyCase = 513;      // ERESTARTNOINTR
inline constexpr int kRestartIfNoHandler = 514;    // ERESTARTNOHAND
inline bool asks_for_restart(std::int64_t result) {
  return result <= -kRestartIfHandlerAsks && result >= -kRestartIfNoHandler;
}

struct Answer {
  enum class Kind : std::uint8_t { pass, hold, result };

  static Answer pass() { return {Kind::pass}; }  // the kernel performs the call
  static Answer hold() { return {Kind::hold}; }  // until it is due, or the next order
  static Answer error(int number) { return {Kind::result, -number}; }
  // From the result of a system call, and errno. Throws if the machine's own disk is full.
  static Answer of(std::int64_t result);

  Kind kind = Kind::pass;
  std::int64_t value = 0;  // negative: an errno value
};

// Ends the caller's wait for the supervisor.
void send_answer(const Request& request, const Answer& answer);
// Lets caller and supervisor take turns on one CPU, which avoids cross-CPU wakeups.
void enable_sync_wakeup(const proxy::Descriptor& listener);

struct InsideFile {
  Handle handle;
  std::string path;  // within the state folder
  int flags = 0;     // O_*
};

// In virtual time, `now` is on the node's clock. A fault of that clock must not change how long the
// disk takes.
struct DiskPace {
  std::chrono::microseconds sync_latency{};  // no real sync takes any virtual time
  double clock_rate = 1;
};

// One attempt to serve a request.
struct Call {
  std::uint64_t argument(std::size_t index) const { return request.notification.data.args[index]; }
  int integer(std::size_t index) const { return static_cast<int>(argument(index)); }
  off_t offset(std::size_t index) const { return static_cast<off_t>(argument(index)); }

  // Nothing for a file that the disk model does not cover. `path` is absolute.
  std::optional<std::string> path_inside(node::FileId file, const std::string& path) const;
  // The caller's descriptor, if it is a regular file or a folder that the model covers.
  std::optional<InsideFile> file_inside(int fd) const;
  // The same, if it is open for writing.
  std::optional<InsideFile> writable_inside(int fd) const;
  // Whether the caller's RLIMIT_FSIZE forbids this new size. The kernel then rejects the call, and
  // sends SIGXFSZ.
  bool is_too_large(const Handle& file, off_t size) const;

  // These return nothing if the call may go on now. The second one also waits, and sets `bytes` to
  // the number admitted.
  std::optional<Answer> wait(node::DiskCall call, const std::string& path);
  std::optional<Answer> admit(node::DiskCall call, const std::string& path,
                              std::uint64_t* bytes = nullptr);

  // Returns nothing if the sync has succeeded in the model. Of the writes through a mapping, it
  // covers only those in `range`. After a synchronous write, it covers only the pages of that.
  std::optional<Answer> sync(const Handle& file, const std::string& path, node::SyncOf what,
                             node::FileRange range = {});
  // For a sync that has succeeded: the changes are durable, and it counts if the file is watched.
  void note_sync(const Handle& file, const std::string& path, node::SyncOf what);

  // Notes what the server has done to a file outside the folder. In real time its host runs under
  // the supervisor too, and has files of its own.
  void note_elsewhere(node::FilesElsewhere done) const;

  // Passes a call after which the file changes in a way that the model cannot follow.
  Answer pass_untracked_write(const InsideFile& file, const char* how);
  // Reports each text once for all processes of the listener.
  void report_once(node::DiskEffect effect, const std::string& path, const std::string& text);
  // Fails a call that the model cannot follow, as a system without that feature does.
  Answer refuse(const std::string& name, int error);

  // Changes the size of a regular file by `act`, which returns the result of its system call.
  template <class Act>
  Answer resize(const Handle& file, const std::string& path, off_t size, const Act& act) {
    const node::FileId id = folder.hold(file);
    disk.undo().before_resize(folder, id, path, static_cast<std::uint64_t>(size));
    const Answer answer = Answer::of(act());
    disk.undo().after_change(folder, id, {0, 0});
    // A crash image must not repeat a change that never happened.
    if (answer.value < 0) disk.undo().file_synced(id);
    return answer;
  }

  node::Disk& disk;
  StateFolder& folder;
  Request& request;
  Syscall syscall = Syscall::foreign;
  Caller caller{0};
  std::chrono::microseconds now{};
  DiskPace pace{};
};

// These throw Unreachable and std::system_error. The first one chooses among the others.
Answer serve_call(Call& call);
Answer serve_write_call(Call& call);
Answer serve_descriptor_call(Call& call);
Answer serve_mapping_call(Call& call);
Answer serve_path_call(Call& call);
Answer serve_io_submit(Call& call);

// Whether a write with these RWF_* flags syncs before it returns.
bool is_synchronous_write(const InsideFile& file, int flags);
node::SyncOf sync_of_write(const InsideFile& file, int flags);
// Writes the caller's buffers as pwritev2 does. Without an offset it uses that of the descriptor.
// After a synchronous write the request has `written`, and the sync is still to come.
Answer write_buffers(Call& call, const InsideFile& file, std::vector<iovec> parts,
                     std::optional<off_t> offset, int flags);
// The caller's array of `count` buffers; empty if it is invalid.
std::vector<iovec> buffers_at(const Call& call, std::uint64_t address, std::uint64_t count);

}  // namespace supervisor
