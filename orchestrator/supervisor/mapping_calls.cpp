// SPDX-License-Identifier: Apache-2.0
// The system calls of shared mappings, after which the kernel writes to a file without a further
// call. The model cannot follow those writes, but it can follow their syncs.
#include <fcntl.h>
#include <sys/mman.h>

#include "orchestrator/supervisor/call.h"

namespace supervisor {
namespace {

constexpr const char* kThroughMapping = "through a shared mapping";

Answer serve_mmap(Call& call) {
  const std::optional<InsideFile> file = call.writable_inside(call.integer(4));
  if (!file) return Answer::pass();
  if ((call.integer(2) & PROT_WRITE) != 0) return call.pass_untracked_write(*file, kThroughMapping);
  call.request.listener->maps_files = true;
  return Answer::pass();
}

Answer serve_mprotect(Call& call) {
  if (!call.request.listener->maps_files) return Answer::pass();  // allocators call it often
  for (const SharedFile& mapped : call.caller.shared_files(call.argument(0), call.argument(1))) {
    const std::optional<std::string> inside = call.folder.relative(mapped.path);
    if (!inside || !mapped.is_writable) continue;
    if (call.request.listener->is_cut_off) return Answer::error(EIO);
    if (const std::optional<Handle> file = Handle::find(AT_FDCWD, mapped.path, O_NOFOLLOW)) {
      call.disk.undo().stop_tracking(call.folder.hold(*file), *inside, kThroughMapping);
    } else {
      call.disk.undo().stop_tracking_all(
          kThroughMapping);  // it has lost the name, and may have another
    }
  }
  return Answer::pass();
}

// Linux syncs the file of each shared mapping, even if its pages are only readable. It skips a file
// that was opened for reading alone.
Answer serve_msync(Call& call) {
  const bool is_valid = call.argument(0) % node::kPageBytes == 0 &&
                        (call.integer(2) & ~(MS_SYNC | MS_INVALIDATE)) == 0;
  if (!is_valid || call.argument(1) == 0) return Answer::pass();
  for (const SharedFile& mapped : call.caller.shared_files(call.argument(0), call.argument(1))) {
    const std::optional<std::string> inside = call.path_inside(mapped.id, mapped.path);
    if (!inside || !mapped.is_writable) continue;
    if (const std::optional<Handle> file = Handle::find(AT_FDCWD, mapped.path, O_NOFOLLOW)) {
      if (const std::optional<Answer> answer = call.sync(*file, *inside)) return *answer;
    } else if (!call.request.listener->is_cut_off) {
      call.disk.undo().file_synced(mapped.id);  // it has lost the name
    }
  }
  return Answer::pass();
}

}  // namespace

Answer serve_mapping_call(Call& call) {
  switch (call.syscall) {
    case Syscall::mmap:
      return serve_mmap(call);
    case Syscall::mprotect:
      return serve_mprotect(call);
    default:
      return serve_msync(call);
  }
}

}  // namespace supervisor
