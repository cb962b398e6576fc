// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/call.h"

#include <algorithm>
#include <climits>
#include <csignal>
#include <cstring>
#include <utility>

#include <fcntl.h>
#include <sys/ioctl.h>

#include "raft/assert.h"

namespace supervisor {
namespace {

// A signal that the thread's own instruction or call causes interrupts no wait.
bool is_synchronous(int signal) {
  constexpr int kSignals[] = {SIGILL,  SIGTRAP, SIGABRT, SIGBUS, SIGFPE,
                              SIGSEGV, SIGPIPE, SIGXFSZ, SIGSYS};
  return std::ranges::contains(kSignals, signal);
}

Answer serve_sigaction(Call& call) {
  struct {
    std::uint64_t handler = 0;  // 0 is SIG_DFL, and 1 is SIG_IGN
    std::uint64_t flags = 0;
  } action;
  if (call.argument(1) == 0 || is_synchronous(call.integer(0)) ||
      !call.caller.read(call.argument(1), &action, sizeof action))
    return Answer::pass();
  if (action.handler <= 1 || (action.flags & SA_RESTART) != 0) return Answer::pass();
  Listener& listener = *call.request.listener;
  if (!listener.tracer.trace(call.caller) && call.request.is_alive()) listener.may_see_eintr = true;
  return Answer::pass();
}

}  // namespace

Answer Answer::of(std::int64_t result) {
  if (errno == ENOSPC || errno == EDQUOT) checked(result, "the machine's own disk is full");
  return {Kind::result, result < 0 ? -errno : result};
}

bool Request::is_alive() const {
  int result = 0;
  do {
    result = ::ioctl(listener->descriptor.get(), SECCOMP_IOCTL_NOTIF_ID_VALID, &notification.id);
  } while (result < 0 && errno == EINTR);
  return result == 0;
}

// Before Linux commit cce436aafc2a, a signal that comes just before the answer makes the kernel
// drop the answer and restart the syscall, unless the caller has woken once since the call was
// received. An ADDFD request wakes it, and one with this invalid number adds no descriptor.
bool Request::guard_answer() const {
  seccomp_notif_addfd addition{};
  addition.id = notification.id;
  addition.flags = SECCOMP_ADDFD_FLAG_SETFD;
  addition.srcfd = static_cast<std::uint32_t>(listener->descriptor.get());
  addition.newfd = INT_MAX;
  while (::ioctl(listener->descriptor.get(), SECCOMP_IOCTL_NOTIF_ADDFD, &addition) < 0) {
    if (errno != EINTR) return errno == EBADF;
  }
  return false;
}

std::int64_t Request::inject_fd(int file, bool closes_on_exec) const {
  seccomp_notif_addfd addition{};
  addition.id = notification.id;
  addition.srcfd = static_cast<std::uint32_t>(file);
  addition.newfd_flags = closes_on_exec ? O_CLOEXEC : 0;
  int added = 0;
  do {
    added = ::ioctl(listener->descriptor.get(), SECCOMP_IOCTL_NOTIF_ADDFD, &addition);
  } while (added < 0 && errno == EINTR);
  return added < 0 ? -errno : added;
}

void send_answer(const Request& request, const Answer& answer) {
  RAFT_ASSERT(answer.kind != Answer::Kind::hold);
  // The kernel performs a call that is passed, so it has no result here, and has written nothing.
  RAFT_ASSERT(answer.kind != Answer::Kind::pass || (answer.value == 0 && !request.written));
  seccomp_notif_resp response{};
  response.id = request.notification.id;
  if (answer.kind == Answer::Kind::pass) response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  response.val = std::max<std::int64_t>(answer.value, 0);
  response.error = static_cast<std::int32_t>(std::min<std::int64_t>(answer.value, 0));
  while (::ioctl(request.listener->descriptor.get(), SECCOMP_IOCTL_NOTIF_SEND, &response) < 0) {
    if (errno == ENOENT) return;  // the caller was killed
    if (errno != EINTR) checked(-1, "answer a system call");
  }
}

void enable_sync_wakeup(const proxy::Descriptor& listener) {
  // SECCOMP_IOCTL_NOTIF_SET_FLAGS and SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP, since Linux 6.6.
  constexpr unsigned long kSetListenerFlags = SECCOMP_IOW(4, __u64);
  constexpr unsigned long kSyncWakeUp = 1;
  ::ioctl(listener.get(), kSetListenerFlags, kSyncWakeUp);
}

// While the log mentions a file, it must see each change of it, even one through a name outside.
std::optional<std::string> Call::path_inside(node::FileId file, const std::string& path) const {
  std::optional<std::string> inside = folder.relative(path);
  if (!inside && folder.holds(file)) return path.substr(path.rfind('/') + 1);
  return inside;
}

std::optional<InsideFile> Call::file_inside(int fd) const {
  // Most calls are for sockets and pipes, and cost only this one stat.
  const std::optional<FileStatus> status = caller.status_of(fd);
  if (!status || !(S_ISREG(status->st_mode) || S_ISDIR(status->st_mode))) return std::nullopt;
  std::optional<std::string> path = path_inside(id_of(*status), caller.path_of(fd));
  if (!path) return std::nullopt;
  const SharedOpenFile file = caller.open_file(fd);
  if (!file) return std::nullopt;
  if (file->handle.id() != id_of(*status)) return file_inside(fd);  // another thread replaced it
  return InsideFile{file->handle.with_status(*status), std::move(*path), file->flags};
}

std::optional<InsideFile> Call::writable_inside(int fd) const {
  std::optional<InsideFile> file = file_inside(fd);
  if (!file) return std::nullopt;
  const int access = file->flags & O_ACCMODE;
  if (access != O_WRONLY && access != O_RDWR) return std::nullopt;
  return file;
}

bool Call::is_too_large(const Handle& file, off_t size) const {
  return size > file.status().st_size && std::cmp_greater(size, caller.file_size_limit());
}

std::optional<Answer> Call::wait(node::DiskCall call, const std::string& path) {
  if (request.listener->guards_answers && !request.is_guarded)
    request.is_guarded = request.guard_answer();
  if (request.listener->is_cut_off || !request.is_alive()) return Answer::error(EIO);
  if (!request.has_waited) {
    if (std::exchange(request.needs_delay, false)) {
      const std::chrono::microseconds delay = disk.delay(call, path);
      const bool syncs = call == node::DiskCall::sync || call == node::DiskCall::sync_folder;
      if (delay != node::kHangs) {
        const auto on_clock = (syncs ? pace.sync_latency + delay : delay) * pace.clock_rate;
        request.due =
            std::min(request.due, now + std::chrono::round<std::chrono::microseconds>(on_clock));
      }
    }
    if (now < request.due) return Answer::hold();
    request.has_waited = true;
    request.due = node::kHangs;
  }
  if (disk.halts(call, path)) return Answer::hold();
  return std::nullopt;
}

std::optional<Answer> Call::admit(node::DiskCall call, const std::string& path,
                                  std::uint64_t* bytes) {
  if (const std::optional<Answer> answer = wait(call, path)) return answer;
  RAFT_ASSERT(!request.listener->is_cut_off);  // the disk takes nothing from before a power loss
  const node::Admission admission = disk.admit(call, path, bytes == nullptr ? 0 : *bytes);
  if (admission.error != 0) return Answer::error(admission.error);
  if (bytes != nullptr) *bytes = admission.bytes;
  return std::nullopt;
}

std::optional<Answer> Call::sync(const Handle& file, const std::string& path, node::SyncOf what,
                                 node::FileRange range) {
  const auto kind = file.is_folder() ? node::DiskCall::sync_folder : node::DiskCall::sync;
  if (const std::optional<Answer> answer = wait(kind, path)) return answer;
  disk.find_mapped_writes(folder, file.id(), range);
  if (const int error = disk.admit(kind, path).error) {
    disk.undo().file_sync_failed(folder, file.id());
    return Answer::error(error);
  }
  note_sync(file, path, what);
  return std::nullopt;
}

// A restart finds a file by the names that it has now. So the sync of a log that was replaced
// counts for nothing, and that of an O_TMPFILE counts once the file is linked as the log.
void Call::note_sync(const Handle& file, const std::string& path, node::SyncOf what) {
  if (file.is_folder()) return disk.folder_synced(file.id());
  if (request.written) {
    disk.undo().pages_synced(folder, file.id(), request.written->range, what);
  } else {
    disk.undo().file_synced(file.id(), what);
  }
  if (!disk.watches_syncs()) return;
  for (const std::string& name : folder.names_of(file, path)) {
    if (disk.is_watched(name)) return disk.note_synced(name);
  }
}

void Call::note_elsewhere(node::FilesElsewhere done) const {
  if (done > request.listener->elsewhere && caller.name() != "squall-node")
    request.listener->elsewhere = done;
}

Answer Call::pass_untracked_write(const InsideFile& file, const char* how) {
  if (request.listener->is_cut_off) return Answer::error(EIO);
  disk.undo().stop_tracking(folder.hold(file.handle), file.path, how);
  return Answer::pass();
}

void Call::report_once(node::DiskEffect effect, const std::string& path, const std::string& text) {
  if (request.listener->reported.insert(text).second)
    disk.report({effect, node::DiskCall::any, path, text});
}

Answer Call::refuse(const std::string& name, int error) {
  report_once(node::DiskEffect::refused, ".",
              name + " failed with " + ::strerrorname_np(error) + ": squall cannot follow it");
  return Answer::error(error);
}

Answer serve_call(Call& call) {
  switch (call.syscall) {
    case Syscall::write:
    case Syscall::pwrite:
    case Syscall::writev:
    case Syscall::pwritev:
    case Syscall::pwritev2:
    case Syscall::copy_file_range:
    case Syscall::sendfile:
    case Syscall::splice:
      return serve_write_call(call);
    case Syscall::read:
    case Syscall::readv:
    case Syscall::ftruncate:
    case Syscall::fallocate:
    case Syscall::fsync:
    case Syscall::sync:
    case Syscall::syncfs:
    case Syscall::ioctl:
      return serve_descriptor_call(call);
    case Syscall::mmap:
    case Syscall::mprotect:
    case Syscall::msync:
      return serve_mapping_call(call);
    case Syscall::io_submit:
      return serve_io_submit(call);
    case Syscall::io_uring_setup:
      return call.refuse("io_uring_setup", ENOSYS);
    case Syscall::openat2:  // it resolves paths by rules of its own; programs fall back on openat
      return call.refuse("openat2", ENOSYS);
    case Syscall::mknod:  // such files hold no data
    case Syscall::mknodat:
      return Answer::pass();
    case Syscall::sigaction:
      return serve_sigaction(call);
    case Syscall::ptrace:  // a process can have one tracer only
      if (call.request.listener->tracer.release_all()) call.request.listener->may_see_eintr = true;
      return Answer::pass();
    default:
      return serve_path_call(call);
  }
}

}  // namespace supervisor
