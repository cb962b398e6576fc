// SPDX-License-Identifier: Apache-2.0
// The system calls of shared mappings, after which the kernel writes to a file without a further
// call. The model finds those writes at the next sync or power loss: see UndoLog::file_mapped().
#include <fcntl.h>
#include <sys/mman.h>

#include "orchestrator/supervisor/call.h"

namespace supervisor {
namespace {

Answer serve_mmap(Call& call) {
  const std::optional<InsideFile> file = call.writable_inside(call.integer(4));
  if (!file) return Answer::pass();
  if ((call.integer(2) & PROT_WRITE) == 0) {
    call.request.listener->maps_files = true;
    return Answer::pass();
  }
  if (call.request.listener->is_cut_off) return Answer::error(EIO);
  call.disk.undo().file_mapped(call.folder, call.folder.hold(file->handle), file->path);
  return Answer::pass();
}

Answer serve_mprotect(Call& call) {
  if (!call.request.listener->maps_files) return Answer::pass();  // allocators call it often
  const MappedRange range = call.caller.mapped_at(call.argument(0), call.argument(1));
  for (const SharedFile& mapped : range.shared_files) {
    const std::optional<std::string> inside = call.path_inside(mapped.id, mapped.path);
    if (!inside || !mapped.is_writable) continue;
    if (call.request.listener->is_cut_off) return Answer::error(EIO);
    if (const std::optional<Handle> file = call.folder.find(mapped)) {
      call.disk.undo().file_mapped(call.folder, call.folder.hold(*file), *inside);
    } else {  // it has no name, and may get one
      call.disk.undo().stop_tracking_all("through a shared mapping");
    }
  }
  return Answer::pass();
}

// Linux syncs that part of the file of each shared mapping, even if its pages are only readable. It
// skips a file that was opened for reading alone. The errors are given here, because in the
// simulator the call never reaches the kernel.
Answer serve_msync(Call& call) {
  const std::uint64_t address = call.argument(0);
  const bool is_valid =
      address % node::kPageBytes == 0 && (call.integer(2) & ~(MS_SYNC | MS_INVALIDATE)) == 0;
  if (!is_valid) return Answer::error(EINVAL);
  const std::uint64_t length = (call.argument(1) + node::kPageBytes - 1) & ~(node::kPageBytes - 1);
  if (length > UINT64_MAX - address) return Answer::error(ENOMEM);
  if (length == 0) return Answer::pass();
  const MappedRange range = call.caller.mapped_at(address, length);
  for (const SharedFile& mapped : range.shared_files) {
    const std::optional<std::string> inside = call.path_inside(mapped.id, mapped.path);
    if (!inside || !mapped.is_writable) continue;
    // A file that cannot be found has no name and no unsynced change, but its disk may still fail.
    const std::optional<Handle> file = call.folder.find(mapped);
    const std::optional<Answer> answer =
        file ? call.sync(*file, *inside, node::SyncOf::data, {mapped.from, mapped.to})
             : call.admit(node::DiskCall::sync, *inside);
    if (answer) return *answer;
  }
  return range.has_hole ? Answer::error(ENOMEM) : Answer::pass();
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
