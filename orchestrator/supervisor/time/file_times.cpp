// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/file_times.h"

#include <array>
#include <sstream>

#include <linux/openat2.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>
#include <utime.h>

namespace supervisor {
namespace {

using Change = Timestamps::Change;
using ExtendedStatus = struct statx;

// The file that a call concerns.
struct Subject {
  int folder = AT_FDCWD;
  std::uint64_t path = 0;  // 0: `folder` itself
  bool follows = true;
};

Subject subject_at(const TimedCall& call, int flags) {
  const bool is_empty =
      (flags & AT_EMPTY_PATH) != 0 && call.caller.load<char>(call.argument(1)).value_or(0) == 0;
  return {call.integer(0), is_empty ? 0 : call.argument(1), (flags & AT_SYMLINK_NOFOLLOW) == 0};
}

Subject subject_of(const TimedCall& call) {
  switch (call.syscall) {
    case Syscall::fstat:
      return {call.integer(0)};
    case Syscall::fstatat:
    case Syscall::utimensat:
      return subject_at(call, call.integer(3));
    case Syscall::statx:
      return subject_at(call, call.integer(2));
    case Syscall::futimesat:
      return subject_at(call, 0);
    default:
      return {AT_FDCWD, call.argument(0), call.syscall != Syscall::lstat};
  }
}

// With the caller's permissions.
std::optional<Handle> file_of(const TimedCall& call, const Subject& subject) {
  if (subject.path == 0) return call.caller.fetch(subject.folder);
  Place place = call.caller.locate(subject.folder, subject.path, subject.follows);
  if (place.file && place.ends_in_slash && !place.file->is_folder()) return std::nullopt;
  return std::move(place.file);
}

// Most files that a program looks at are older than the run.
bool may_be_recent(const TimedCall& call, const Subject& subject, const Timestamps& timestamps) {
  std::optional<FileStatus> status;
  if (subject.path == 0) {
    status = call.caller.status_of(subject.folder);
  } else if (const auto file =
                 peek_at(call.caller, subject.folder, subject.path, subject.follows)) {
    status = file->status();
  }
  return status && timestamps.is_recent(nanos_of(status->st_ctim).value_or(Nanos{}));
}

// An interpreter looks at hundreds of such files when it starts.
bool is_of_installation(std::string_view path) {
  return (path.starts_with("/usr/lib/") || path.starts_with("/lib/") ||
          path.starts_with("/usr/share/")) &&
         !path.contains("..");
}

Nanos nanos_of_stamp(const statx_timestamp& stamp) {
  return std::chrono::seconds(stamp.tv_sec) + Nanos(stamp.tv_nsec);
}

// In the user namespace of a server with `user`, root has that user's ids.
std::uint32_t id_of_root(const Caller& caller, const std::string& map) {
  std::uint32_t inside = 0;
  std::uint32_t outside = 0;
  std::istringstream(caller.text_of(map)) >> inside >> outside;
  return outside == 0 ? inside : 0;
}

Answer serve_stat(const TimedCall& call, Timestamps& timestamps) {
  const Subject subject = subject_of(call);
  if (!may_be_recent(call, subject, timestamps)) return Answer::pass();
  const std::optional<Handle> file = file_of(call, subject);
  const unsigned wanted =
      call.syscall == Syscall::statx ? static_cast<unsigned>(call.argument(3)) : 0;
  ExtendedStatus extended{};
  if (!file || ::statx(file->get(), "", AT_EMPTY_PATH, wanted | STATX_BASIC_STATS | STATX_BTIME,
                       &extended) != 0)
    return Answer::pass();
  const FileStamps kernels{nanos_of_stamp(extended.stx_atime), nanos_of_stamp(extended.stx_mtime),
                           nanos_of_stamp(extended.stx_ctime), nanos_of_stamp(extended.stx_btime)};
  const FileStamps own = timestamps.of_file(file->id(), kernels, call.now.wall());
  FileStatus status = file->status();
  if (const uid_t owner = status.st_uid == 0 ? id_of_root(call.caller, "uid_map") : 0; owner != 0) {
    status.st_uid = extended.stx_uid = owner;
    if (status.st_gid == 0) status.st_gid = extended.stx_gid = id_of_root(call.caller, "gid_map");
  }
  const auto replace = [](Nanos before, Nanos after, statx_timestamp& stamp, timespec& plain) {
    if (before == after) return;
    plain = timespec_of(after);
    stamp.tv_sec = plain.tv_sec;
    stamp.tv_nsec = static_cast<std::uint32_t>(plain.tv_nsec);
  };
  timespec birth{};
  replace(kernels.accessed, own.accessed, extended.stx_atime, status.st_atim);
  replace(kernels.modified, own.modified, extended.stx_mtime, status.st_mtim);
  replace(kernels.changed, own.changed, extended.stx_ctime, status.st_ctim);
  replace(kernels.born, own.born, extended.stx_btime, birth);
  const bool is_stored =
      call.syscall == Syscall::statx
          ? call.caller.store(call.argument(4), extended)
          : call.caller.store(call.argument(call.syscall == Syscall::fstatat ? 2 : 1), status);
  return result_of(is_stored ? 0 : -EFAULT);
}

// The access and the modification time, as utimensat takes them.
std::array<timespec, 2> times_to_set(const TimedCall& call) {
  constexpr std::array<timespec, 2> kNow{{{0, UTIME_NOW}, {0, UTIME_NOW}}};
  const bool has_folder = call.syscall == Syscall::utimensat || call.syscall == Syscall::futimesat;
  const std::uint64_t address = call.argument(has_folder ? 2 : 1);
  if (call.syscall == Syscall::utimensat)
    return call.caller.load<std::array<timespec, 2>>(address).value_or(kNow);
  if (call.syscall == Syscall::utime) {
    const std::optional<utimbuf> given = call.caller.load<utimbuf>(address);
    return given ? std::array<timespec, 2>{{{given->actime, 0}, {given->modtime, 0}}} : kNow;
  }
  const auto given = call.caller.load<std::array<timeval, 2>>(address);
  const auto exact = [](const timeval& time) {
    return timespec_of(nanos_of(time).value_or(Nanos{}));
  };
  return given ? std::array{exact(given->front()), exact(given->back())} : kNow;
}

Answer serve_utime(const TimedCall& call, Timestamps& timestamps) {
  const std::array<timespec, 2> times = times_to_set(call);
  for (const timespec& time : times) {
    if (const std::optional<Nanos> given = nanos_of(time)) timestamps.on_set(*given);
  }
  if (call.use == ClockUse::real_time) return Answer::pass();
  if (const std::optional<Handle> file = file_of(call, subject_of(call))) {
    timestamps.on_change(file->id(),
                         times[1].tv_nsec == UTIME_NOW ? Change::content : Change::metadata,
                         call.now.wall());
  }
  return Answer::pass();
}

}  // namespace

std::optional<Handle> peek_at(const Caller& caller, int folder, std::uint64_t path, bool follows) {
  const std::optional<std::string> text = caller.read_path(path);
  if (!text || is_of_installation(*text)) return std::nullopt;
  // The kernel would take /proc/self for the supervisor, and a link for one below its root.
  const bool is_absolute = text->starts_with('/');
  const bool may_be_of_caller =
      text->starts_with("/proc") || text->starts_with("/dev/fd") || text->starts_with("/dev/std");
  const std::string start = is_absolute          ? "root"
                            : folder == AT_FDCWD ? "cwd"
                                                 : "fd/" + std::to_string(folder);
  const std::string link = "/proc/" + std::to_string(caller.thread()) + '/' + start;
  const int base = may_be_of_caller ? -1 : ::open(link.c_str(), O_PATH | O_CLOEXEC);
  if (base >= 0) {
    const proxy::Descriptor owned(base, {});
    const open_how how{
        .flags = O_PATH | O_CLOEXEC | (follows ? 0U : O_NOFOLLOW),
        .mode = 0,
        .resolve = std::uint64_t{is_absolute ? RESOLVE_IN_ROOT + 0U : RESOLVE_NO_SYMLINKS + 0U}};
    const auto fd = static_cast<int>(::syscall(SYS_openat2, base, text->c_str(), &how, sizeof how));
    if (fd >= 0) return Handle(fd);
    if (errno == ENOENT || errno == ENOTDIR) return std::nullopt;
  }
  return caller.locate(folder, path, follows).file;
}

Answer serve_file_times(const TimedCall& call, Timestamps& timestamps) {
  switch (call.syscall) {
    case Syscall::utime:
    case Syscall::utimes:
    case Syscall::futimesat:
    case Syscall::utimensat:
      return serve_utime(call, timestamps);
    default:
      return timestamps.are_true() ? Answer::pass() : serve_stat(call, timestamps);
  }
}

void FileChanges::touch(const TimedCall& call, int fd) {
  const SharedOpenFile file = call.caller.open_file(fd);
  if (file && file->handle.is_regular())
    timestamps_.on_change(file->handle.id(), Change::content, call.now.wall());
}

void FileChanges::watch(const TimedCall& call, int folder, std::size_t path, Change change,
                        bool follows) {
  Place place = call.caller.locate(folder, call.argument(path), follows);
  if (!place.folder || place.error != 0) return;
  names_.push_back({*std::move(place.folder), place.name,
                    place.file ? std::optional(place.file->id()) : std::nullopt, change});
}

void FileChanges::before_open(const TimedCall& call, int folder, std::size_t path, int flags) {
  if ((flags & (O_CREAT | O_TRUNC)) == 0) return;
  const std::optional<Handle> file = peek_at(call.caller, folder, call.argument(path), true);
  if (!file) return watch(call, folder, path, Change::creation, true);
  if ((flags & O_TRUNC) != 0) timestamps_.on_change(file->id(), Change::content, call.now.wall());
}

void FileChanges::before(const TimedCall& call) {
  names_.clear();
  const auto plain = [&](std::size_t path, Change change) { watch(call, AT_FDCWD, path, change); };
  // Each path follows the descriptor of its folder.
  const auto at = [&](std::size_t path, Change change) {
    watch(call, call.integer(path - 1), path, change);
  };
  switch (call.syscall) {
    case Syscall::write:
    case Syscall::pwrite:
    case Syscall::writev:
    case Syscall::pwritev:
    case Syscall::pwritev2:
    case Syscall::sendfile:
    case Syscall::ftruncate:
    case Syscall::fallocate:
      return touch(call, call.integer(0));
    case Syscall::splice:
    case Syscall::copy_file_range:
      return touch(call, call.integer(2));
    case Syscall::open:
      return before_open(call, AT_FDCWD, 0, call.integer(1));
    case Syscall::openat:
      return before_open(call, call.integer(0), 1, call.integer(2));
    case Syscall::creat:
    case Syscall::truncate:
      return before_open(call, AT_FDCWD, 0, O_TRUNC);
    case Syscall::mkdir:
    case Syscall::mknod:
    case Syscall::unlink:
    case Syscall::rmdir:
      return plain(0, Change::creation);
    case Syscall::mkdirat:
    case Syscall::mknodat:
    case Syscall::unlinkat:
      return at(1, Change::creation);
    case Syscall::symlink:
      return plain(1, Change::creation);
    case Syscall::symlinkat:
      return at(2, Change::creation);
    case Syscall::rename:
      plain(0, Change::metadata);
      [[fallthrough]];
    case Syscall::link:
      return plain(1, Change::metadata);
    case Syscall::renameat:
    case Syscall::renameat2:
      at(1, Change::metadata);
      [[fallthrough]];
    case Syscall::linkat:
      return at(3, Change::metadata);
    default:
      return;
  }
}

void FileChanges::after(Nanos wall) {
  for (const Name& name : names_) {
    const std::optional<Handle> file = Handle::find(name.folder.get(), name.name, O_NOFOLLOW);
    if ((file ? std::optional(file->id()) : std::nullopt) == name.file) continue;
    timestamps_.on_change(name.folder.id(), Change::content, wall);
    if (file) timestamps_.on_change(file->id(), name.change, wall);
  }
  names_.clear();
}

}  // namespace supervisor
