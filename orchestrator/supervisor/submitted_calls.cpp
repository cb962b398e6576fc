// SPDX-License-Identifier: Apache-2.0
// Linux's asynchronous I/O. Only the kernel can post the completion of a request, and it does so
// without a further call. So the supervisor first carries out each write and sync of an io_submit
// in the model, and then lets the call pass. The kernel writes the same bytes to the same place.
#include <fcntl.h>
#include <linux/aio_abi.h>

#include "orchestrator/supervisor/call.h"

namespace supervisor {
namespace {

std::optional<iocb> next_block(const Call& call) {
  std::uint64_t address = 0;
  iocb block{};
  const auto index = static_cast<std::uint64_t>(call.request.served_blocks);
  if (!call.caller.read(call.argument(2) + index * sizeof address, &address, sizeof address) ||
      !call.caller.read(address, &block, sizeof block))
    return std::nullopt;
  return block;
}

// The kernel rejects such a write by itself.
bool is_mistake_of_caller(const Answer& answer) {
  return answer.value == -EINVAL || answer.value == -EFAULT || answer.value == -EOPNOTSUPP;
}

// These return nothing if the block may go on to the kernel.

std::optional<Answer> write_block(Call& call, const InsideFile& file, const iocb& block) {
  const auto flags = static_cast<int>(block.aio_rw_flags);
  if ((flags & RWF_APPEND) != 0 || (file.flags & O_APPEND) != 0) {
    // The kernel would append the bytes a second time.
    const Answer answer = call.pass_untracked_write(file, "by appending through io_submit");
    if (answer.kind != Answer::Kind::pass) return answer;
    if (is_synchronous_write(file, flags))
      call.note_sync(file.handle, file.path, sync_of_write(file, flags));
    return std::nullopt;
  }
  const std::vector<iovec> parts = block.aio_lio_opcode == IOCB_CMD_PWRITE
                                       ? std::vector{remote_part(block.aio_buf, block.aio_nbytes)}
                                       : buffers_at(call, block.aio_buf, block.aio_nbytes);
  const Answer answer =
      write_buffers(call, file, parts, block.aio_offset, flags & ~(RWF_NOWAIT | RWF_HIPRI));
  if (answer.kind == Answer::Kind::pass || is_mistake_of_caller(answer)) return std::nullopt;
  if (answer.kind == Answer::Kind::hold || answer.value < 0) return answer;
  std::uint64_t wanted = 0;
  for (const iovec& part : parts)
    wanted += part.iov_len;
  // The kernel would write the rest, for which the disk has no room.
  if (static_cast<std::uint64_t>(answer.value) < wanted) return Answer::error(ENOSPC);
  return std::nullopt;
}

std::optional<Answer> serve_block(Call& call, const iocb& block) {
  const auto fd = static_cast<int>(block.aio_fildes);
  const auto opcode = block.aio_lio_opcode;
  const bool writes = opcode == IOCB_CMD_PWRITE || opcode == IOCB_CMD_PWRITEV;
  const bool reads = opcode == IOCB_CMD_PREAD || opcode == IOCB_CMD_PREADV;
  if (!writes && !reads && opcode != IOCB_CMD_FSYNC && opcode != IOCB_CMD_FDSYNC)
    return std::nullopt;
  const std::optional<InsideFile> file = writes ? call.writable_inside(fd) : call.file_inside(fd);
  if (!file || (file->flags & O_PATH) != 0) return std::nullopt;
  if (reads) return call.admit(node::DiskCall::read, file->path);
  if (writes && !call.request.written) {
    if (const std::optional<Answer> answer = write_block(call, *file, block)) return answer;
  }
  if (writes && !call.request.written) return std::nullopt;
  const node::SyncOf asked = opcode == IOCB_CMD_FDSYNC ? node::SyncOf::data : node::SyncOf::all;
  return call.sync(file->handle, file->path,
                   writes ? sync_of_write(*file, static_cast<int>(block.aio_rw_flags)) : asked);
}

}  // namespace

Answer serve_io_submit(Call& call) {
  for (Request& request = call.request; request.served_blocks < call.offset(1);) {
    const std::optional<iocb> block = next_block(call);
    const std::optional<Answer> answer = block ? serve_block(call, *block) : std::nullopt;
    if (answer && answer->kind == Answer::Kind::result && !request.listener->is_cut_off) {
      call.report_once(node::DiskEffect::differed, ".",
                       "io_submit has failed with an error that Linux gives in the completion");
    }
    if (answer) return *answer;
    request.begin_next_part();
    if (!block) break;
    ++request.served_blocks;
  }
  return Answer::pass();
}

}  // namespace supervisor
