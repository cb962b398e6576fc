// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/transfer_calls.h"

#include <algorithm>
#include <climits>
#include <csignal>

#include <sys/syscall.h>
#include <unistd.h>

#include "orchestrator/supervisor/route_dumps.h"
#include "orchestrator/supervisor/serial/attempts.h"

namespace supervisor {
namespace {

bool sends(Syscall call) {
  return call == Syscall::write || call == Syscall::writev || call == Syscall::pwritev2 ||
         call == Syscall::sendto || call == Syscall::sendmsg || call == Syscall::sendmmsg;
}

int number_of(const TimedCall& call) {
  return call.request.notification.data.nr;
}

// As MSG_*. Nothing if the kernel rejects the call on a stream, which has no offsets.
std::optional<int> flags_of(const TimedCall& call, const OpenFile& file) {
  const int number = number_of(call);
  if (number == SYS_pread64 || number == SYS_preadv) return std::nullopt;
  if (number == SYS_preadv2 || number == SYS_pwritev2) {
    if (call.argument(3) != ~0ULL) return std::nullopt;
    return (call.integer(5) & RWF_NOWAIT) != 0 ? MSG_DONTWAIT : 0;
  }
  switch (call.syscall) {
    case Syscall::read:
    case Syscall::readv:
    case Syscall::write:
    case Syscall::writev:
      return 0;
    case Syscall::sendmsg:
    case Syscall::recvmsg:
      return file.is_socket() ? std::optional(call.integer(2)) : std::nullopt;
    default:
      return file.is_socket() ? std::optional(call.integer(3)) : std::nullopt;
  }
}

std::optional<Message> message_of(const TimedCall& call) {
  if (call.syscall == Syscall::sendmsg || call.syscall == Syscall::recvmsg)
    return load_message(call.caller, call.argument(1));
  if (call.syscall == Syscall::readv || call.syscall == Syscall::writev ||
      call.syscall == Syscall::pwritev2)
    return load_buffers(call.caller, call.argument(1), static_cast<unsigned>(call.argument(2)));
  Message message{
      {remote_part(call.argument(1), std::min<std::uint64_t>(call.argument(2), INT_MAX))}};
  if (call.syscall == Syscall::sendto) {
    message.name = call.argument(4);
    message.name_size = static_cast<socklen_t>(call.argument(5));
  } else if (call.syscall == Syscall::recvfrom && call.argument(4) != 0) {
    const std::optional<int> room = call.caller.load<int>(call.argument(5));
    if (room.value_or(-1) < 0) return std::nullopt;
    message.name = call.argument(4);
    message.name_size = static_cast<socklen_t>(*room);
    message.name_size_at = call.argument(5);
  }
  return message;
}

// `act` gets RWF_* flags, and returns the result of its system call. Older kernels lack RWF_NOWAIT
// for pipes, and all do for some other files.
template <class Act>
std::int64_t without_blocking(const SharedOpenFile& file, const Act& act) {
  ssize_t result = act(RWF_NOWAIT);
  if (result < 0 && errno == EOPNOTSUPP) {
    const NonBlocking briefly(file);
    result = act(0);
  }
  return result < 0 ? -errno : result;
}

std::int64_t write_to(const SharedOpenFile& file, const Caller& caller, const Message& message,
                      std::size_t done) {
  constexpr std::size_t kChunkBytes = 1 << 16;  // a pipe usually holds no more
  const std::span<char> bytes = transfer_buffer(std::min(message.size() - done, kChunkBytes));
  const iovec part{bytes.data(), caller.read(message.after(done), bytes.data(), bytes.size())};
  if (part.iov_len == 0) return -EFAULT;
  return without_blocking(file,
                          [&](int flags) { return ::pwritev2(file->get(), &part, 1, -1, flags); });
}

std::int64_t read_from(const SharedOpenFile& file, const Caller& caller, const Message& message) {
  const std::span<char> bytes = transfer_buffer(message.size());
  const iovec part{bytes.data(), bytes.size()};
  const std::int64_t got = without_blocking(
      file, [&](int flags) { return ::preadv2(file->get(), &part, 1, -1, flags); });
  return got <= 0 || caller.write(message.buffers, bytes.data(), static_cast<std::size_t>(got))
             ? got
             : -EFAULT;
}

// A call that has begun to wait goes on, even if its file has become non-blocking.
bool may_wait(const Thread& thread, int flags) {
  return thread.progress.file->blocks() && (flags & MSG_DONTWAIT) == 0;
}

// What a call returns that ends with this result of its last attempt.
std::int64_t total_of(const CallProgress& progress, std::int64_t last) {
  return progress.done > 0 ? static_cast<std::int64_t>(progress.done) : last;
}

// Some files poll as ready and still refuse, as a datagram socket does whose receiver is full.
Blocking wait_or_retry(Thread& thread, const TimedCall& call, const SharedOpenFile& file,
                       short events) {
  Blocking blocking = wait_for_file(thread, call, file, events);
  if (!is_ready_for(*file, events)) return blocking;
  return wait_to_retry(thread, call, blocking.on_signal, EAGAIN);
}

}  // namespace

Served TransferCalls::serve(Thread& thread, const TimedCall& call) {
  const OpenFile& file = *thread.progress.file;
  if (call.syscall == Syscall::vmsplice) return serve_vmsplice(thread, call);
  const std::optional<int> flags = flags_of(call, file);
  if (!flags) return Answer::pass();
  if (sends(call.syscall) && file.type == SOCK_DGRAM) sockets_.give_port(file);
  // TCP would hold the data back for 200 ms of real time.
  const int corking = file.type == SOCK_STREAM ? *flags & MSG_MORE : 0;
  const bool has_stamps = (call.syscall == Syscall::recvmsg || call.syscall == Syscall::recvmmsg) &&
                          sockets_.may_stamp_packets() && stamps_packets(file);
  const bool is_altered = sends(call.syscall) ? corking != 0 : has_stamps || is_route_socket(file);
  if (!may_wait(thread, *flags) && !is_altered) return Answer::pass();
  if (S_ISCHR(file.handle.status().st_mode) && ::isatty(file.get()) == 0) return Answer::pass();
  if (call.syscall == Syscall::recvmmsg) return receive_many(thread, call);
  if (call.syscall == Syscall::sendmmsg) return send_many(thread, call);
  const std::optional<Message> message = message_of(call);
  if (!message) return Answer::pass();
  const bool is_plain =
      call.syscall == Syscall::read || call.syscall == Syscall::readv || !file.is_socket();
  if (is_plain && message->size() == 0) return Answer::pass();
  return sends(call.syscall) ? send(thread, call, *message, *flags & ~corking)
                             : receive(thread, call, *message, *flags);
}

Served TransferCalls::send(Thread& thread, const TimedCall& call, const Message& message,
                           int flags) {
  CallProgress& progress = thread.progress;
  const SharedOpenFile& file = progress.file;
  // Descriptors, credentials and paths mean something else in the supervisor.
  const bool depends_on_sender = file->is_socket() && !file->is_internet_socket() &&
                                 (file->domain != AF_UNIX || message.name != 0 ||
                                  message.control_size > 0 || sockets_.may_pass_credentials());
  if (depends_on_sender && (progress.done == 0 || progress.is_restarting)) {
    const auto act = [&](Tracee& tracee, Arguments arguments) -> std::optional<std::int64_t> {
      const std::int64_t sent = tracee.call(number_of(call), arguments);
      if (!may_wait(thread, flags)) return sent;
      if (sent <= 0 || std::cmp_equal(sent, message.size())) return unless_error(EAGAIN, sent);
      progress.done = static_cast<std::uint64_t>(sent);
      return std::nullopt;
    };
    const Attempt attempt{.act = act, .file_argument = 0, .ready_on = POLLOUT};
    if (const std::optional<Answer> answer = attempt_in_caller(tasks_, thread, attempt))
      return *answer;
    return wait_or_retry(thread, call, file, POLLOUT);
  }
  std::int64_t sent = 0;
  do {
    sent = file->is_socket() ? send_message(call.caller, *file, message, progress.done, flags)
                             : write_to(file, call.caller, message, progress.done);
    progress.done += static_cast<std::uint64_t>(std::max<std::int64_t>(sent, 0));
  } while (sent > 0 && progress.done < message.size() &&
           (file->type == SOCK_STREAM || !file->is_socket()));
  if (sent == -EAGAIN && may_wait(thread, flags)) return wait_or_retry(thread, call, file, POLLOUT);
  // The kernel finds the same, and sends SIGPIPE.
  if (sent == -EPIPE && progress.done == 0 && still_has(call.caller, call.integer(0), *file))
    return Answer::pass();
  if (sent == -EPIPE && !file->is_socket()) ::tgkill(call.process, call.caller.thread(), SIGPIPE);
  return result_of(total_of(progress, sent));
}

Served TransferCalls::receive(Thread& thread, const TimedCall& call, const Message& message,
                              int flags) {
  CallProgress& progress = thread.progress;
  const SharedOpenFile& file = progress.file;
  const bool waits = may_wait(thread, flags) && (flags & (MSG_ERRQUEUE | MSG_OOB)) == 0;
  const bool wants_all = waits && (flags & MSG_WAITALL) != 0 && file->type == SOCK_STREAM;
  const bool peeks = (flags & MSG_PEEK) != 0;
  std::int64_t got = 0;
  do {
    got = file->is_socket()
              ? receive_message(call, *file, message, peeks ? 0 : progress.done, flags, timestamps_)
              : read_from(file, call.caller, message);
    progress.done =
        (peeks ? 0 : progress.done) + static_cast<std::uint64_t>(std::max<std::int64_t>(got, 0));
    // Passed descriptors end the call. Until then it has all its room for them.
    const std::uint64_t size_at = message.header + offsetof(msghdr, msg_controllen);
    if (wants_all && got > 0 && progress.done < message.size() && message.control_size > 0) {
      if (file->domain == AF_UNIX && call.caller.load<std::size_t>(size_at) != 0)
        return result_of(total_of(progress, got));
      call.caller.store(size_at, message.control_size);
    }
  } while (got > 0 && wants_all && !peeks && progress.done < message.size());
  const bool has_peeked_part = wants_all && peeks && got > 0 && progress.done < message.size() &&
                               !is_ready_for(*file, POLLRDHUP);
  if (has_peeked_part) return wait_or_retry(thread, call, file, POLLIN);
  if (got == -EAGAIN && waits) {
    Blocking blocking = wait_for_file(thread, call, file, POLLIN);
    if (progress.done > 0 && message.control_size > 0)
      blocking.control_size_at = message.header + offsetof(msghdr, msg_controllen);
    return blocking;
  }
  return result_of(total_of(progress, got));
}

// As in Linux, the timeout counts only when a message has come.
Served TransferCalls::receive_many(Thread& thread, const TimedCall& call) {
  CallProgress& progress = thread.progress;
  const int flags = call.integer(3);
  const std::optional<timespec> timeout = call.caller.load<timespec>(call.argument(4));
  if (timeout && !progress.deadline)
    progress.deadline = Deadline::after(call.now, nanos_of(*timeout).value_or(Nanos{}));
  const std::int64_t got = receive_messages(call, *progress.file, progress.done, timestamps_);
  progress.done += static_cast<std::uint64_t>(std::max<std::int64_t>(got, 0));
  const bool is_late = timeout && progress.deadline.value().at <= call.now.mono;
  const bool has_enough =
      progress.done >= std::min<std::uint64_t>(static_cast<unsigned>(call.argument(2)), IOV_MAX) ||
      (progress.done > 0 && (is_late || (flags & MSG_WAITFORONE) != 0));
  if (has_enough || (got < 0 && got != -EAGAIN) || !may_wait(thread, flags) ||
      (flags & MSG_ERRQUEUE) != 0)
    return result_of(total_of(progress, got));
  return wait_for_file(thread, call, progress.file, POLLIN);
}

Served TransferCalls::send_many(Thread& thread, const TimedCall& call) {
  CallProgress& progress = thread.progress;
  const auto act = [&](Tracee& tracee, Arguments arguments) -> std::optional<std::int64_t> {
    const std::uint64_t count =
        std::min<std::uint64_t>(static_cast<unsigned>(arguments[2]), IOV_MAX);
    if (progress.file->type == SOCK_STREAM) arguments[3] &= ~std::uint64_t{MSG_MORE};
    std::int64_t sent = 0;
    do {
      sent = tracee.call(number_of(call),
                         {arguments[0], arguments[1] + progress.done * sizeof(mmsghdr),
                          count - progress.done, arguments[3]});
      progress.done += static_cast<std::uint64_t>(std::max<std::int64_t>(sent, 0));
      // On a stream, the last message may be incomplete.
    } while (sent > 0 && progress.done < count && progress.file->type != SOCK_STREAM);
    if (sent == -EAGAIN && may_wait(thread, call.integer(3))) return std::nullopt;
    return total_of(progress, sent);
  };
  if (const std::optional<Answer> answer = attempt_in_caller(tasks_, thread, {act, 0}))
    return *answer;
  return wait_or_retry(thread, call, progress.file, POLLOUT);
}

Served TransferCalls::serve_vmsplice(Thread& thread, const TimedCall& call) {
  const SharedOpenFile& pipe = thread.progress.file;
  if ((call.argument(3) & SPLICE_F_NONBLOCK) != 0) return Answer::pass();
  const auto act = [&](Tracee& tracee, Arguments arguments) {
    arguments[3] |= SPLICE_F_NONBLOCK;
    return unless_error(EAGAIN, tracee.call(number_of(call), arguments));
  };
  if (const std::optional<Answer> answer = attempt_in_caller(tasks_, thread, {act, 0}))
    return *answer;
  return wait_or_retry(thread, call, pipe,
                       (pipe->flags & O_ACCMODE) == O_RDONLY ? POLLIN : POLLOUT);
}

// sendfile(to, from, offset, bytes), splice(from, offset, to, offset, bytes, flags) or
// tee(from, to, bytes, flags)
std::optional<Served> TransferCalls::serve_copy(Thread& thread, const TimedCall& call) {
  CallProgress& progress = thread.progress;
  const bool is_sendfile = call.syscall == Syscall::sendfile;
  const bool is_splice = call.syscall == Syscall::splice;
  const std::size_t from_at = is_sendfile ? 1 : 0;
  const std::size_t to_at = is_sendfile ? 0 : is_splice ? 2 : 1;
  const std::size_t flags_at = is_splice ? 5 : 3;
  const SharedOpenFile& to = file_of_call(progress.file, call, to_at);
  const SharedOpenFile& from = file_of_call(progress.other_file, call, from_at);
  if (!to || !from) return Answer::pass();
  if (to->handle.is_regular()) {
    // A synchronous copy that waits for its sync may have emptied its pipe.
    if (call.request.written) return std::nullopt;
    const bool asks_not_to_wait =
        !is_sendfile && (call.argument(flags_at) & SPLICE_F_NONBLOCK) != 0;
    if (asks_not_to_wait || !from->blocks() || is_ready_for(*from, POLLIN)) return std::nullopt;
    return wait_for_file(thread, call, from, POLLIN);
  }
  // The flag concerns only pipes.
  const auto waits_for = [&](const OpenFile& file) {
    const bool is_exempt = !is_sendfile && (call.argument(flags_at) & SPLICE_F_NONBLOCK) != 0;
    return file.blocks() && !file.handle.is_regular() && (file.is_socket() || !is_exempt);
  };
  const bool corks = is_splice && (call.argument(flags_at) & SPLICE_F_MORE) != 0;
  if (!waits_for(*from) && !waits_for(*to) && !corks) return Answer::pass();
  const auto act = [&](Tracee& tracee, Arguments arguments) -> std::optional<std::int64_t> {
    if (!is_sendfile)
      arguments.at(flags_at) =
          (arguments.at(flags_at) | SPLICE_F_NONBLOCK) & ~std::uint64_t{SPLICE_F_MORE};
    // Only sendfile goes on until it has sent all.
    const bool sends_all = is_sendfile && to->is_socket();
    std::int64_t copied = 0;
    do {
      if (sends_all) arguments[3] = call.argument(3) - progress.done;
      copied = tracee.call(number_of(call), arguments);
      progress.done += static_cast<std::uint64_t>(std::max<std::int64_t>(copied, 0));
    } while (sends_all && copied > 0 && progress.done < call.argument(3));
    if (copied == -EAGAIN && waits_for(is_ready_for(*from, POLLIN) ? *to : *from))
      return std::nullopt;
    return total_of(progress, copied);
  };
  if (const std::optional<Answer> answer = attempt_in_caller(tasks_, thread, {act, to_at, from_at}))
    return *answer;
  if (!is_ready_for(*from, POLLIN)) return wait_for_file(thread, call, from, POLLIN);
  return wait_or_retry(thread, call, to, POLLOUT);
}

}  // namespace supervisor
