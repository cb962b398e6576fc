// SPDX-License-Identifier: Apache-2.0
// The system calls that put data into a file: from memory, from another file, or from a pipe. A
// call that the kernel is sure to reject is passed on, so that the caller gets the kernel's own
// error and no fault counts it.
#include <algorithm>
#include <array>
#include <climits>
#include <cstdlib>
#include <memory>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include "orchestrator/supervisor/call.h"

namespace supervisor {
namespace {

using node::DiskCall;

constexpr std::uint64_t kMaxWriteBytes = 0x7ffff000;    // as in the kernel
constexpr std::uint64_t kMaxWriteChunkBytes = 1 << 20;  // of a write, in the supervisor's memory
constexpr int kWriteNoAppend = 0x20;                    // RWF_NOAPPEND, since Linux 6.9
constexpr int kSyncFlags = RWF_SYNC | RWF_DSYNC;

struct Write {
  std::uint64_t bytes = 0;
  std::optional<off_t> offset{};  // none: that of the descriptor
  int flags = 0;                  // RWF_*
};

// Linux finds room page by page, so a write never stops within a page that the file has already.
// A server that preallocates its log relies on that, to tell a torn record from a damaged one.
std::uint64_t size_of_short_write(const InsideFile& file, std::uint64_t begin, std::uint64_t room) {
  if ((file.flags & O_DIRECT) != 0) return room - room % node::kPageBytes;
  const std::uint64_t end = begin + room;
  if (end >= static_cast<std::uint64_t>(file.handle.status().st_size)) return room;
  return std::max(begin, end - end % node::kPageBytes) - begin;
}

// `act` gets the offset and the admitted number of bytes, and returns the result of its system
// call. After a synchronous write the request has `written`.
template <class Act>
Answer perform(Call& call, const InsideFile& file, const Write& write, const Act& act) {
  const int fd = file.handle.get();
  const off_t position = write.offset ? *write.offset : checked(::lseek(fd, 0, SEEK_CUR), "lseek");
  const bool appends = (write.flags & RWF_APPEND) != 0 ||
                       ((file.flags & O_APPEND) != 0 && (write.flags & kWriteNoAppend) == 0);
  const off_t offset = appends ? file.handle.status().st_size : position;
  const auto begin = static_cast<std::uint64_t>(offset);
  const std::uint64_t limit = call.caller.file_size_limit();
  if (begin >= limit || begin + write.bytes > INT64_MAX) return Answer::pass();
  const std::uint64_t wanted = std::min(write.bytes, limit - begin);

  if (const std::optional<Answer> answer = call.wait(DiskCall::write, file.path)) return *answer;
  auto [error, bytes] = call.disk.admit(DiskCall::write, file.path, wanted);
  if (bytes < wanted) bytes = size_of_short_write(file, begin, bytes);
  if (error != 0 || bytes == 0) return Answer::error(error != 0 ? error : ENOSPC);
  call.disk.undo().before_write(call.folder, call.folder.hold(file.handle), file.path, begin,
                                bytes);
  const Answer answer = Answer::of(act(offset, bytes));
  call.disk.undo().after_change(call.folder, file.handle.id(), {begin, begin + bytes});
  if (answer.value <= 0) return answer;
  if (!write.offset) ::lseek(fd, offset + answer.value, SEEK_SET);

  if (is_synchronous_write(file, write.flags)) {
    Request& request = call.request;
    request.begin_next_part();
    request.written = {answer.value,
                       write.offset ? std::nullopt : std::optional(position),
                       {begin, begin + static_cast<std::uint64_t>(answer.value)}};
  }
  return answer;
}

// ---- From memory

// The caller's buffers, read one part after the other.
class Buffers {
 public:
  Buffers(const Caller& caller, std::vector<iovec> parts, std::uint64_t bytes)
      : caller_(caller),
        parts_(std::move(parts)),
        room_((std::min(bytes, kMaxWriteChunkBytes) + node::kPageBytes - 1) &
              ~(node::kPageBytes - 1)),
        copy_(std::aligned_alloc(node::kPageBytes, room_), std::free) {  // for O_DIRECT
    if (!copy_) throw std::bad_alloc();
  }

  // Empty at the end, and at an address that is not mapped. Valid until the next call.
  iovec next() {
    const std::size_t got = caller_.read(parts_, copy_.get(), room_);
    std::size_t left = got;
    for (iovec& part : parts_) {
      const std::size_t taken = std::min(left, part.iov_len);
      part = remote_part(reinterpret_cast<std::uintptr_t>(part.iov_base) + taken,
                         part.iov_len - taken);
      left -= taken;
    }
    return {copy_.get(), got};
  }

 private:
  const Caller& caller_;
  std::vector<iovec> parts_;
  std::size_t room_;
  std::unique_ptr<void, void (*)(void*)> copy_;
};

Answer write_memory(Call& call, const InsideFile& file) {
  const bool has_one_buffer = call.syscall == Syscall::write || call.syscall == Syscall::pwrite;
  std::vector<iovec> parts =
      has_one_buffer
          ? std::vector{remote_part(call.argument(1), call.argument(2))}
          : buffers_at(call, call.argument(1), static_cast<std::uint32_t>(call.argument(2)));
  std::optional<off_t> offset;
  if (call.syscall != Syscall::write && call.syscall != Syscall::writev) offset = call.offset(3);
  const bool has_flags = call.syscall == Syscall::pwritev2;
  if (has_flags && offset == -1) offset.reset();
  return write_buffers(call, file, std::move(parts), offset, has_flags ? call.integer(5) : 0);
}

// ---- From a descriptor

// An offset in the caller's memory, which a copy moves on. The address 0 stands for the offset of
// the descriptor.
struct Cursor {
  // False if the kernel would reject it.
  bool load(const Caller& caller) {
    return address == 0 || (caller.read(address, &offset, sizeof offset) && offset >= 0);
  }
  std::optional<off_t> given() const { return address == 0 ? std::nullopt : std::optional(offset); }
  void advance(const Caller& caller, const Answer& answer) const {
    const off_t end = offset + answer.value;
    if (address != 0 && answer.value > 0) caller.write(address, &end, sizeof end);
  }

  std::uint64_t address = 0;
  off_t offset = 0;
};

// Devices and the files of /proc do not tell their size.
std::uint64_t readable_bytes(const Handle& source, off_t offset) {
  const off_t size = source.status().st_size;
  if (size > 0) return static_cast<std::uint64_t>(std::max(size, offset) - offset);
  std::array<char, node::kPageBytes> page{};
  const ssize_t got = ::pread(source.get(), page.data(), page.size(), offset);
  return static_cast<std::uint64_t>(std::max<ssize_t>(got, 0));
}

// sendfile(to, from, from_offset, bytes) or
// copy_file_range(from, from_offset, to, to_offset, bytes, flags)
Answer copy_file(Call& call, const InsideFile& file) {
  const bool sends = call.syscall == Syscall::sendfile;
  const std::optional<Handle> source = call.caller.fetch(call.integer(sends ? 1 : 0));
  Cursor from{call.argument(sends ? 2 : 1)};
  Cursor to{sends ? 0 : call.argument(3)};
  if (!source || !from.load(call.caller) || !to.load(call.caller)) return Answer::pass();
  const auto copy = [&](off_t offset, std::uint64_t bytes) {
    off_t own_offset = from.offset;
    off_t* const source_offset = from.given() ? &own_offset : nullptr;
    if (sends) return ::sendfile(file.handle.get(), source->get(), source_offset, bytes);
    return ::copy_file_range(source->get(), source_offset, file.handle.get(), &offset, bytes,
                             static_cast<unsigned>(call.argument(5)));
  };
  // A zero-length copy makes the kernel validate the descriptors and the flags.
  if (copy(0, 0) < 0) return Answer::error(errno);
  const off_t begin = from.given().value_or(::lseek(source->get(), 0, SEEK_CUR));
  const std::uint64_t bytes =
      std::min({call.argument(sends ? 3 : 4), readable_bytes(*source, begin), kMaxWriteBytes});
  if (bytes == 0) return Answer::of(0);
  const Answer answer = perform(call, file, {bytes, to.given()}, copy);
  from.advance(call.caller, answer);
  to.advance(call.caller, answer);
  return answer;
}

// The supervisor must not block, so it holds the call and polls.
Answer await_data(Call& call, const Handle& pipe, unsigned flags) {
  constexpr std::chrono::milliseconds kPause{1};
  pollfd watched{pipe.get(), POLLIN, 0};
  checked(::poll(&watched, 1, 0), "poll a pipe");
  if (watched.revents == POLLHUP) return Answer::of(0);  // it has no writer
  if ((flags & SPLICE_F_NONBLOCK) != 0 || (::fcntl(pipe.get(), F_GETFL) & O_NONBLOCK) != 0)
    return Answer::error(EAGAIN);
  if (call.caller.is_signalled()) return Answer::error(kRestartIfHandlerAsks);
  call.request.due = node::kHangs;
  call.request.needs_delay = true;
  call.request.poll_again_at = call.now + kPause;
  return Answer::hold();
}

// splice(from, from_offset, to, to_offset, bytes, flags)
Answer splice_pipe(Call& call, const InsideFile& file) {
  constexpr unsigned kAllFlags = SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT;
  const std::optional<Handle> pipe = call.caller.fetch(call.integer(0));
  const auto flags = static_cast<unsigned>(call.argument(5));
  Cursor to{call.argument(3)};
  int waiting = 0;  // bytes
  const bool is_pipe = pipe && S_ISFIFO(pipe->status().st_mode) &&
                       (::fcntl(pipe->get(), F_GETFL) & O_ACCMODE) != O_WRONLY &&
                       ::ioctl(pipe->get(), FIONREAD, &waiting) == 0;
  if (!is_pipe || call.argument(1) != 0 || call.argument(4) == 0 || (flags & ~kAllFlags) != 0 ||
      (file.flags & O_APPEND) != 0 || !to.load(call.caller))
    return Answer::pass();
  if (waiting == 0) return await_data(call, *pipe, flags);
  const Write write{std::min(call.argument(4), static_cast<std::uint64_t>(waiting)), to.given()};
  const Answer answer = perform(call, file, write, [&](off_t offset, std::uint64_t bytes) {
    return ::splice(pipe->get(), nullptr, file.handle.get(), &offset, bytes,
                    flags | SPLICE_F_NONBLOCK);
  });
  to.advance(call.caller, answer);
  return answer;
}

// ---- The sync of a synchronous write

// If it fails, the data stays in the cache. But Linux leaves the offset, so that a second attempt
// writes the same pages again.
Answer sync_written(Call& call, const InsideFile& file, const Written& written, bool is_copy) {
  const int flags = call.syscall == Syscall::pwritev2 ? call.integer(5) : 0;
  const std::optional<Answer> answer =
      call.sync(file.handle, file.path, sync_of_write(file, flags));
  if (!answer) return Answer::of(written.bytes);
  if (answer->kind == Answer::Kind::hold || call.request.listener->is_cut_off) return *answer;
  if (written.moved_from) ::lseek(file.handle.get(), *written.moved_from, SEEK_SET);
  if (is_copy) {
    call.report_once(node::DiskEffect::differed, file.path,
                     "synchronous copy has consumed its source although it failed, which Linux "
                     "does not do");
  }
  return *answer;
}

}  // namespace

// O_SYNC includes the bit of O_DSYNC.
bool is_synchronous_write(const InsideFile& file, int flags) {
  return (file.flags & O_DSYNC) != 0 || (flags & kSyncFlags) != 0;
}

node::SyncOf sync_of_write(const InsideFile& file, int flags) {
  const bool is_full = (file.flags & O_SYNC) == O_SYNC || (flags & RWF_SYNC) != 0;
  return is_full ? node::SyncOf::all : node::SyncOf::data;
}

std::vector<iovec> buffers_at(const Call& call, std::uint64_t address, std::uint64_t count) {
  if (count > IOV_MAX) return {};
  std::vector<iovec> parts(count);
  if (!call.caller.read(address, parts.data(), count * sizeof(iovec))) return {};
  return parts;
}

Answer write_buffers(Call& call, const InsideFile& file, std::vector<iovec> parts,
                     std::optional<off_t> offset, int flags) {
  Write write{0, offset, flags};
  for (const iovec& part : parts) {
    if (part.iov_len > SSIZE_MAX) return Answer::pass();
    write.bytes = std::min(write.bytes + part.iov_len, kMaxWriteBytes);
  }
  if (write.bytes == 0 || offset.value_or(0) < 0) return Answer::pass();

  Buffers buffers(call.caller, std::move(parts), write.bytes);
  iovec part = buffers.next();
  if (part.iov_len == 0) return Answer::error(EFAULT);
  if (part.iov_len < kMaxWriteChunkBytes) write.bytes = part.iov_len;
  return perform(call, file, write, [&](off_t begin, std::uint64_t bytes) -> ssize_t {
    std::uint64_t done = 0;
    while (part.iov_len > 0) {
      part.iov_len = std::min(part.iov_len, bytes - done);
      // The offset is explicit, because another thread could move that of the descriptor meanwhile.
      const ssize_t written = ::pwritev2(
          file.handle.get(), &part, 1, begin + static_cast<off_t>(done), write.flags & ~kSyncFlags);
      if (written < 0 && done == 0) return written;
      done += static_cast<std::uint64_t>(std::max<ssize_t>(written, 0));
      if (std::cmp_less(written, part.iov_len) || done == bytes) break;
      part = buffers.next();
    }
    return static_cast<ssize_t>(done);
  });
}

Answer serve_write_call(Call& call) {
  const bool splices = call.syscall == Syscall::splice;
  const bool copies_range = call.syscall == Syscall::copy_file_range;
  const bool is_copy = splices || copies_range || call.syscall == Syscall::sendfile;
  const std::optional<Written>& written = call.request.written;
  const std::optional<InsideFile> file =
      call.writable_inside(call.integer(splices || copies_range ? 2 : 0));
  if (!file) return written ? Answer::of(written->bytes) : Answer::pass();
  Answer answer;
  if (!written) {
    answer = splices   ? splice_pipe(call, *file)
             : is_copy ? copy_file(call, *file)
                       : write_memory(call, *file);
  }
  return written ? sync_written(call, *file, *written, is_copy) : answer;
}

}  // namespace supervisor
