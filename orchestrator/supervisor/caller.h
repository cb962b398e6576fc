// SPDX-License-Identifier: Apache-2.0
// The memory, descriptors and paths of a thread that waits in a system call.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include "orchestrator/supervisor/handle.h"
#include "orchestrator/supervisor/identity.h"

namespace supervisor {

// The caller has died, or the kernel does not let this process inspect it.
class Unreachable : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Where a path leads.
struct Place {
  // The folder with the last name, or the one in which `error` arose. None if the path ends in a
  // descriptor, as /proc/self/fd/3 does.
  std::optional<Handle> folder{};
  std::string name{};
  bool ends_in_slash = false;
  std::optional<Handle> file{};  // none: it does not exist
  int error = 0;

  // For a system call relative to `folder`, which then judges the slash as the caller's would.
  std::string spelled() const { return ends_in_slash ? name + "/" : name; }
};

// A line of /proc/PID/maps.
struct Mapping {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  std::uint64_t offset = 0;  // in the file
  std::uint64_t inode = 0;
  std::string path{};    // empty unless it is of a file
  std::string rights{};  // such as "r-xp"
  dev_t device = 0;
};
Mapping parse_mapping(const std::string& line);

// A mapping of a file with MAP_SHARED.
struct SharedFile {
  std::string path;
  node::FileId id = 0;       // as /proc has it, which on some file systems is not that of stat()
  bool is_writable = false;  // the file was opened so, whatever the protection of the pages is
  std::uint64_t inode = 0;
  std::uint64_t from = 0;  // these two are the offsets in the file of the part that was asked for
  std::uint64_t to = 0;
};

// What is mapped at a range of addresses.
struct MappedRange {
  std::vector<SharedFile> shared_files;
  bool has_hole = false;
};

// The supervisor's copy of one of the caller's descriptors.
struct OpenFile {
  int get() const { return handle.get(); }
  bool blocks() const { return (flags & O_NONBLOCK) == 0; }
  bool is_socket() const { return S_ISSOCK(handle.status().st_mode); }
  // Of the level SOL_SOCKET.
  template <class Value = int>
  Value socket_option(int option) const {
    Value value{};
    socklen_t size = sizeof value;
    ::getsockopt(get(), SOL_SOCKET, option, &value, &size);
    return value;
  }
  bool is_internet_socket() const { return domain == AF_INET || domain == AF_INET6; }

  Handle handle;
  int flags = 0;   // O_*
  int domain = 0;  // these two are of a socket
  int type = 0;
  mutable std::string path{};  // for Caller::path_of(); empty until it is needed
};
using SharedOpenFile = std::shared_ptr<const OpenFile>;
// The copies that the supervisor keeps of a process's descriptors, by their numbers. Their owner
// must drop one before the process closes it, and all when the flags or the path of any may change.
using OpenFiles = std::map<int, SharedOpenFile>;

// The functions throw Unreachable. It reads the thread's status once, so make a new one for each
// poll.
class Caller {
 public:
  // With the `pidfd` of its process, fetch() is faster, and with `files`, open_file() is.
  explicit Caller(pid_t thread, int pidfd = -1, OpenFiles* files = nullptr)
      : thread_(thread), pidfd_(pidfd), files_(files) {}

  pid_t thread() const { return thread_; }
  pid_t process() const;
  // The TID and PID in the thread's own PID namespace.
  pid_t namespace_tid() const;
  pid_t namespace_pid() const;
  std::string name() const;
  char state() const;  // as in proc_pid_stat(5)
  pid_t parent() const;
  pid_t tracer() const;  // 0: none
  mode_t umask() const;
  Identity identity() const;
  // RLIMIT_FSIZE
  std::uint64_t file_size_limit() const;
  // Whether a signal has woken the thread, and waits for the end of its call.
  bool is_signalled() const;
  // Signal masks.
  struct Signals {
    std::uint64_t for_thread = 0;  // pending
    std::uint64_t for_process = 0;
    std::uint64_t blocked = 0;

    std::uint64_t pending() const { return for_thread | for_process; }
  };
  Signals signals() const;
  std::uint64_t caught_signals() const { return status_field("SigCgt:", 16); }
  // The text of a file in the thread's folder in /proc; empty if it is gone.
  std::string text_of(const std::string& entry) const;

  // Returns the number of bytes that could be read, from the first part on.
  std::size_t read(std::span<const iovec> parts, void* into, std::size_t bytes) const;
  // Returns whether all bytes could be read.
  bool read(std::uint64_t address, void* into, std::size_t bytes) const;
  // These return whether all bytes could be written.
  bool write(std::span<const iovec> parts, const void* from, std::size_t bytes) const;
  bool write(std::uint64_t address, const void* from, std::size_t bytes) const;
  template <class Value>
  std::optional<Value> load(std::uint64_t address) const {
    Value value{};
    return read(address, &value, sizeof value) ? std::optional(value) : std::nullopt;
  }
  template <class Value>
  bool store(std::uint64_t address, const Value& value) const {
    return write(address, &value, sizeof value);
  }
  // Nothing if the kernel would reject it as a path.
  std::optional<std::string> read_path(std::uint64_t address) const;

  // Nothing if it is not open.
  std::optional<FileStatus> status_of(int fd) const;
  std::string path_of(int fd) const;
  // The same open file description, with its offset, flags and locks. Drop it before the answer.
  std::optional<Handle> fetch(int fd) const;
  // The same, or null.
  SharedOpenFile open_file(int fd) const;

  // Resolves the path at `address` as the caller would. An empty path is `folder` itself, if
  // allowed.
  Place locate(int folder, std::uint64_t address, bool follows, bool may_be_empty = false) const;
  MappedRange mapped_at(std::uint64_t address, std::uint64_t length) const;

 private:
  std::string proc(const std::string& entry) const;
  std::optional<Handle> open_proc(const std::string& entry) const;
  std::string status_line(std::string_view key) const;
  pid_t last_id_of(std::string_view key) const;
  std::uint64_t status_field(std::string_view key, int base) const;
  std::optional<Handle> look_up(const Handle& folder, const std::string& name) const;
  Place walk(Place place, std::string rest, bool follows) const;
  std::optional<std::string> target_of(const Place& link) const;

  pid_t thread_;
  int pidfd_;
  OpenFiles* files_;
  mutable std::string status_;  // from /proc; empty until it is needed
};

// Throws Unreachable.
proxy::Descriptor open_pidfd(pid_t process);
// Returns false if the process is gone. Signal 0 only checks that.
bool send_signal(const proxy::Descriptor& pidfd, int signal);

// An address in the caller's memory.
iovec remote_part(std::uint64_t address, std::size_t bytes);

}  // namespace supervisor
