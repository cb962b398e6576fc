// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/socket_messages.h"

#include <algorithm>
#include <climits>
#include <cstring>

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "orchestrator/supervisor/route_dumps.h"

namespace supervisor {
namespace {

constexpr std::size_t kMaxTransferBytes = 4 << 20;  // more than a socket or pipe usually holds
constexpr std::size_t kMaxControlBytes = 1 << 16;
constexpr int kPassedPidfd = 4;  // SCM_PIDFD, since Linux 6.5

std::uint64_t address_of(const void* pointer) {
  return reinterpret_cast<std::uintptr_t>(pointer);
}

template <class Value, class Change>
void change_each(cmsghdr& header, const Change& change) {
  for (std::size_t at = 0; CMSG_LEN(at + sizeof(Value)) <= header.cmsg_len; at += sizeof(Value)) {
    Value value{};
    std::memcpy(&value, CMSG_DATA(&header) + at, sizeof value);
    change(value);
    std::memcpy(CMSG_DATA(&header) + at, &value, sizeof value);
  }
}

pid_t pid_as_seen(pid_t own) try {
  return own == 0 ? 0 : Caller(own).namespace_pid();
} catch (const Unreachable&) {
  return 0;
}

// The kernel has written it for the supervisor.
void translate_control(const TimedCall& call, cmsghdr& header, int flags,
                       const Timestamps& timestamps) {
  const auto translated = [&](const auto& stamp) {
    const Nanos time = nanos_of(stamp).value_or(Nanos{});
    return time == Nanos{} ? time : timestamps.of_packet(time, call.now.wall());
  };
  if (header.cmsg_level != SOL_SOCKET) return;
  switch (header.cmsg_type) {
    case SCM_RIGHTS:
    case kPassedPidfd:
      return change_each<int>(header, [&](int& fd) {
        const proxy::Descriptor own(fd, "receive a descriptor");
        fd = static_cast<int>(std::max<std::int64_t>(
            call.request.inject_fd(own.get(), (flags & MSG_CMSG_CLOEXEC) != 0), -1));
      });
    case SCM_CREDENTIALS:
      return change_each<ucred>(header,
                                [](ucred& sender) { sender.pid = pid_as_seen(sender.pid); });
    case SO_TIMESTAMP_OLD:
    case SO_TIMESTAMP_NEW:
      return change_each<timeval>(header,
                                  [&](timeval& time) { time = timeval_of(translated(time)); });
    case SO_TIMESTAMPNS_OLD:
    case SO_TIMESTAMPNS_NEW:
    case SO_TIMESTAMPING_OLD:
    case SO_TIMESTAMPING_NEW:
      return change_each<timespec>(header,
                                   [&](timespec& time) { time = timespec_of(translated(time)); });
    default:
      return;
  }
}

Answer serve_stamp_request(const TimedCall& call, const OpenFile& socket,
                           const Timestamps& timestamps) {
  timespec stamp{};
  if (::ioctl(socket.get(), SIOCGSTAMPNS_OLD, &stamp) != 0) return Answer::pass();
  const Nanos time = timestamps.of_packet(nanos_of(stamp).value_or(Nanos{}), call.now.wall());
  const bool is_stored = call.integer(1) == SIOCGSTAMP_OLD
                             ? call.caller.store(call.argument(2), timeval_of(time))
                             : call.caller.store(call.argument(2), timespec_of(time));
  return result_of(is_stored ? 0 : -EFAULT);
}

}  // namespace

std::size_t Message::size() const {
  std::size_t bytes = 0;
  for (const iovec& buffer : buffers)
    bytes += buffer.iov_len;
  return bytes;
}

std::vector<iovec> Message::after(std::size_t bytes) const {
  std::vector<iovec> rest;
  for (const iovec& buffer : buffers) {
    const std::size_t skipped = std::min(bytes, buffer.iov_len);
    bytes -= skipped;
    if (skipped < buffer.iov_len)
      rest.push_back(remote_part(address_of(buffer.iov_base) + skipped, buffer.iov_len - skipped));
  }
  return rest;
}

std::optional<Message> load_buffers(const Caller& caller, std::uint64_t address,
                                    std::uint64_t count) {
  if (count > IOV_MAX) return std::nullopt;
  Message message{std::vector<iovec>(count)};
  const auto is_too_long = [](const iovec& buffer) { return buffer.iov_len > SSIZE_MAX / IOV_MAX; };
  if ((count > 0 && !caller.read(address, message.buffers.data(), count * sizeof(iovec))) ||
      std::ranges::any_of(message.buffers, is_too_long))
    return std::nullopt;
  return message;
}

std::optional<Message> load_message(const Caller& caller, std::uint64_t header) {
  const std::optional<msghdr> given = caller.load<msghdr>(header);
  if (!given) return std::nullopt;
  std::optional<Message> message =
      load_buffers(caller, address_of(given->msg_iov), given->msg_iovlen);
  if (!message) return std::nullopt;
  message->name = address_of(given->msg_name);
  message->name_size = given->msg_namelen;
  message->name_size_at = header + offsetof(msghdr, msg_namelen);
  message->control = address_of(given->msg_control);
  message->control_size = std::min(given->msg_controllen, kMaxControlBytes);
  message->header = header;
  return message;
}

std::span<char> transfer_buffer(std::size_t wanted) {
  thread_local std::vector<char> bytes;
  wanted = std::min(wanted, kMaxTransferBytes);
  if (bytes.size() < wanted) bytes.resize(wanted);
  return {bytes.data(), wanted};
}

std::int64_t send_message(const Caller& caller, const OpenFile& socket, const Message& message,
                          std::size_t done, int flags) {
  // The rest of a long message is copied when the socket has room for it.
  constexpr std::size_t kStreamChunkBytes = 1 << 18;
  const std::size_t rest = message.size() - done;
  const std::span<char> bytes =
      transfer_buffer(socket.type == SOCK_STREAM ? std::min(rest, kStreamChunkBytes) : rest);
  iovec part{bytes.data(),
             rest == 0 ? 0 : caller.read(message.after(done), bytes.data(), bytes.size())};
  if (part.iov_len < bytes.size() && (part.iov_len == 0 || socket.type != SOCK_STREAM))
    return -EFAULT;
  sockaddr_storage name{};
  std::vector<char> control(done == 0 ? message.control_size : 0);
  msghdr header{};
  header.msg_iov = &part;
  header.msg_iovlen = 1;
  if (message.name != 0 && done == 0) {
    header.msg_name = &name;
    header.msg_namelen = std::min<socklen_t>(message.name_size, sizeof name);
    if (!caller.read(message.name, &name, header.msg_namelen)) return -EFAULT;
  }
  header.msg_control = control.data();
  header.msg_controllen = control.size();
  if (!control.empty() && !caller.read(message.control, control.data(), control.size()))
    return -EFAULT;
  const ssize_t sent = ::sendmsg(socket.get(), &header, flags | MSG_DONTWAIT | MSG_NOSIGNAL);
  return sent < 0 ? -errno : sent;
}

std::int64_t receive_message(const TimedCall& call, const OpenFile& socket, const Message& message,
                             std::size_t done, int flags, const Timestamps& timestamps) {
  const Caller& caller = call.caller;
  const std::span<char> bytes = transfer_buffer(message.size() - done);
  iovec part{bytes.data(), bytes.size()};
  sockaddr_storage name{};
  std::vector<char> control(message.control == 0 ? 0 : message.control_size);
  msghdr header{&name, sizeof name, &part, 1, control.data(), control.size(), 0};
  ssize_t got = ::recvmsg(socket.get(), &header, flags | MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
  if (got < 0) return -errno;
  const bool is_taken_whole = (flags & MSG_PEEK) == 0 && (header.msg_flags & MSG_TRUNC) == 0;
  if (call.use == ClockUse::virtual_time && is_taken_whole && is_route_socket(socket))
    got = static_cast<ssize_t>(gather_route_dump(socket, bytes, static_cast<std::size_t>(got)));
  for (cmsghdr* one = CMSG_FIRSTHDR(&header); one != nullptr; one = CMSG_NXTHDR(&header, one))
    translate_control(call, *one, flags, timestamps);
  // With MSG_TRUNC, TCP discards its bytes, and a datagram tells its whole size.
  const bool is_discarded =
      (flags & MSG_TRUNC) != 0 && socket.is_internet_socket() && socket.type == SOCK_STREAM;
  const std::size_t size = is_discarded ? 0 : std::min(static_cast<std::size_t>(got), bytes.size());
  bool is_stored = size == 0 || caller.write(message.after(done), bytes.data(), size);
  if (message.name != 0) {
    is_stored =
        is_stored &&
        caller.write(message.name, &name, std::min(message.name_size, header.msg_namelen)) &&
        caller.store(message.name_size_at, header.msg_namelen);
  }
  if (message.header != 0) {
    const int told = (header.msg_flags & ~MSG_CMSG_CLOEXEC) | (flags & MSG_CMSG_CLOEXEC);
    is_stored =
        is_stored && caller.write(message.control, control.data(), header.msg_controllen) &&
        caller.store(message.header + offsetof(msghdr, msg_controllen), header.msg_controllen) &&
        caller.store(message.header + offsetof(msghdr, msg_flags), told);
  }
  return is_stored ? got : -EFAULT;
}

std::int64_t receive_messages(const TimedCall& call, const OpenFile& socket, std::size_t done,
                              const Timestamps& timestamps) {
  const std::size_t wanted =
      std::min<std::size_t>(static_cast<unsigned>(call.argument(2)), IOV_MAX);
  std::int64_t count = 0;
  for (; done < wanted; ++done, ++count) {
    const std::uint64_t entry = call.argument(1) + done * sizeof(mmsghdr);
    const std::optional<Message> message = load_message(call.caller, entry);
    const std::int64_t got = message
                                 ? receive_message(call, socket, *message, 0,
                                                   call.integer(3) & ~MSG_WAITFORONE, timestamps)
                                 : -EFAULT;
    if (got < 0) return count > 0 ? count : got;
    call.caller.store(entry + offsetof(mmsghdr, msg_len), static_cast<unsigned>(got));
  }
  return count;
}

bool stamps_packets(const OpenFile& socket) {
  constexpr int kOptions[] = {SO_TIMESTAMP_OLD, SO_TIMESTAMP_NEW, SO_TIMESTAMPNS_OLD,
                              SO_TIMESTAMPNS_NEW, SO_TIMESTAMPING_OLD};
  return std::ranges::any_of(kOptions,
                             [&](int option) { return socket.socket_option(option) != 0; });
}

// The receives get here only in real time, where the kernel can do all but their stamps.
Served serve_packet_times(const TimedCall& call, const Timestamps& timestamps) {
  if (timestamps.are_true()) return Answer::pass();
  const std::optional<Message> message =
      call.syscall == Syscall::ioctl ? Message{} : load_message(call.caller, call.argument(1));
  if (!message || (call.syscall != Syscall::ioctl && message->control_size == 0))
    return Answer::pass();
  SharedOpenFile socket = call.caller.open_file(call.integer(0));
  if (!socket || !socket->is_socket()) return Answer::pass();
  if (call.syscall == Syscall::ioctl) return serve_stamp_request(call, *socket, timestamps);
  if (!stamps_packets(*socket)) return Answer::pass();
  const int flags = call.integer(call.syscall == Syscall::recvmsg ? 2 : 3);
  if (call.request.listener->guards_answers) call.request.guard_answer();
  const std::int64_t result = call.syscall == Syscall::recvmsg
                                  ? receive_message(call, *socket, *message, 0, flags, timestamps)
                                  : receive_messages(call, *socket, 0, timestamps);
  if (result != -EAGAIN || !socket->blocks() || (flags & (MSG_DONTWAIT | MSG_ERRQUEUE)) != 0)
    return result_of(result);
  return until_ready(call, std::move(socket), POLLIN);
}

}  // namespace supervisor
