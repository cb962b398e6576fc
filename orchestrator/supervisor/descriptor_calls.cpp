// SPDX-License-Identifier: Apache-2.0
// The system calls on descriptors that read, resize or sync. A call that the kernel is sure to
// reject is passed on, so that the caller gets the kernel's own error and no fault counts it.
#include <algorithm>

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "orchestrator/supervisor/call.h"

namespace supervisor {
namespace {

using node::DiskCall;

Answer serve_read(Call& call) {
  const std::optional<InsideFile> file = call.file_inside(call.integer(0));
  if (!file || !file->handle.is_regular()) return Answer::pass();
  return call.admit(DiskCall::read, file->path).value_or(Answer::pass());
}

Answer serve_ftruncate(Call& call) {
  const std::optional<InsideFile> file = call.writable_inside(call.integer(0));
  const off_t size = call.offset(1);
  if (!file || size < 0 || call.is_too_large(file->handle, size)) return Answer::pass();
  if (const std::optional<Answer> answer = call.admit(DiskCall::resize, file->path)) return *answer;
  return call.resize(file->handle, file->path, size,
                     [&] { return ::ftruncate(file->handle.get(), size); });
}

Answer serve_fallocate(Call& call) {
  const std::optional<InsideFile> file = call.writable_inside(call.integer(0));
  const int mode = call.integer(1);
  const off_t offset = call.offset(2);
  const off_t length = call.offset(3);
  if (!file || offset < 0 || length <= 0 || length > INT64_MAX - offset) return Answer::pass();
  constexpr int kZeroing = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE;
  if ((mode & ~(kZeroing | FALLOC_FL_KEEP_SIZE)) != 0)
    return call.refuse("fallocate that moves or unshares a range", EOPNOTSUPP);
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && call.is_too_large(file->handle, offset + length))
    return Answer::pass();

  const off_t size = file->handle.status().st_size;
  const off_t end = std::max(size, offset + length);
  const bool zeroes = (mode & kZeroing) != 0;
  const auto wanted =
      static_cast<std::uint64_t>((mode & FALLOC_FL_PUNCH_HOLE) != 0 ? 0 : end - size);
  std::uint64_t bytes = wanted;
  if (const auto answer =
          call.admit(zeroes ? DiskCall::write : DiskCall::resize, file->path, &bytes))
    return *answer;
  if (bytes < wanted) return Answer::error(ENOSPC);
  if (zeroes && offset < size) {
    call.disk.undo().before_write(call.folder, call.folder.hold(file->handle), file->path,
                                  static_cast<std::uint64_t>(offset),
                                  static_cast<std::uint64_t>(std::min(length, size - offset)));
  }
  // Most failures show in this first step, before the log has noted a new size.
  const int fd = file->handle.get();
  const int in_place = (mode & FALLOC_FL_PUNCH_HOLE) != 0 ? mode : mode | FALLOC_FL_KEEP_SIZE;
  Answer answer = Answer::of(::fallocate(fd, in_place, offset, length));
  if (zeroes) {
    call.disk.undo().after_change(
        call.folder, file->handle.id(),
        {static_cast<std::uint64_t>(offset), static_cast<std::uint64_t>(offset + length)});
  }
  if (answer.value == 0 && in_place != mode) {
    answer = call.resize(file->handle, file->path, end,
                         [&] { return ::fallocate(fd, mode, offset, length); });
  }
  // ext4 and XFS commit the change before they return.
  if (answer.value == 0 && (file->flags & O_DSYNC) != 0)
    call.disk.undo().file_synced(file->handle.id());
  return answer;
}

// The kernel performs the real sync, so its time is spent in the caller and holds up nobody else.
Answer serve_fsync(Call& call) {
  const std::optional<InsideFile> file = call.file_inside(call.integer(0));
  if (!file) {
    const std::optional<FileStatus> status = call.caller.status_of(call.integer(0));
    if (!status || !S_ISREG(status->st_mode)) return Answer::pass();
    call.request.listener->synced_outside = status;
    call.note_elsewhere(node::FilesElsewhere::synced);
    return Answer::pass();
  }
  if ((file->flags & O_PATH) != 0) return Answer::pass();
  const bool is_of_data = call.request.notification.data.nr == SYS_fdatasync;
  return call.sync(file->handle, file->path, is_of_data ? node::SyncOf::data : node::SyncOf::all)
      .value_or(Answer::pass());
}

Answer serve_sync_of_all(Call& call) {
  std::optional<Answer> answer;
  if (call.syscall == Syscall::sync) {
    answer = call.wait(DiskCall::sync, ".");  // it has no way to report an error
  } else {
    const SharedOpenFile file = call.caller.open_file(call.integer(0));
    if (!file || (file->flags & O_PATH) != 0) return Answer::error(EBADF);
    if (!call.folder.is_on_device(file->handle.status().st_dev)) return Answer::pass();
    answer = call.admit(DiskCall::sync, ".");
  }
  if (answer) return *answer;
  call.disk.find_all_mapped_writes(call.folder);
  call.disk.undo().all_synced();
  call.disk.note_synced(".");
  return Answer::pass();
}

Answer serve_ioctl(Call& call) {
  // As on ext4, which clones no files.
  if (static_cast<std::uint32_t>(call.argument(1)) != FS_IOC_SETFLAGS)
    return call.writable_inside(call.integer(0)) ? Answer::error(EOPNOTSUPP) : Answer::pass();
  const std::optional<InsideFile> file = call.file_inside(call.integer(0));
  int attributes = 0;
  if (file && call.caller.read(call.argument(2), &attributes, sizeof attributes) &&
      (attributes & (FS_SYNC_FL | FS_DIRSYNC_FL)) != 0) {
    call.report_once(node::DiskEffect::differed, file->path,
                     "attribute for synchronous updates (chattr +S or +D) is ignored by squall");
  }
  return Answer::pass();
}

}  // namespace

Answer serve_descriptor_call(Call& call) {
  switch (call.syscall) {
    case Syscall::read:
    case Syscall::readv:
      return serve_read(call);
    case Syscall::ftruncate:
      return serve_ftruncate(call);
    case Syscall::fallocate:
      return serve_fallocate(call);
    case Syscall::fsync:
      return serve_fsync(call);
    case Syscall::ioctl:
      return serve_ioctl(call);
    default:
      return serve_sync_of_all(call);
  }
}

}  // namespace supervisor
