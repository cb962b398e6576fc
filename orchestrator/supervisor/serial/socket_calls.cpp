// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/socket_calls.h"

#include <algorithm>
#include <array>
#include <climits>

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace cluster::supervision {
namespace {

// A pipe or a socket that polls as writable takes this many bytes without blocking.
constexpr std::size_t kNonBlockingWriteBytes = PIPE_BUF;

bool writes_to_stream(Syscall call) {
  return call == Syscall::write || call == Syscall::writev || call == Syscall::sendto ||
         call == Syscall::sendmsg || call == Syscall::sendfile;
}

bool asks_not_to_wait(const TimedCall& call) {
  const bool in_third = call.syscall == Syscall::recvmsg || call.syscall == Syscall::sendmsg;
  const bool in_fourth = call.syscall == Syscall::recvfrom || call.syscall == Syscall::sendto ||
                         call.syscall == Syscall::recvmmsg;
  return (in_third || in_fourth) && (call.integer(in_third ? 2 : 3) & MSG_DONTWAIT) != 0;
}

template <class Value>
Value socket_option(const Handle& socket, int option) {
  Value value{};
  socklen_t size = sizeof value;
  ::getsockopt(socket.get(), SOL_SOCKET, option, &value, &size);
  return value;
}

short poll_once(const Handle& file, short events) {
  pollfd watched{file.get(), events, 0};
  while (::poll(&watched, 1, 0) < 0 && errno == EINTR) {
  }
  return watched.revents;
}

Blocking until_ready(const TimedCall& call, Handle file, short events, int error_of_timeout) {
  Blocking blocking{.on_signal = kRestartIfHandlerAsks, .is_served_again = true};
  const auto limit = socket_option<timeval>(file, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO);
  if (const Nanos time = nanos_of(limit).value_or(Nanos{}); time != Nanos{}) {
    blocking.wait.deadline = Deadline::after(call.now, time);
    blocking.on_timeout = -error_of_timeout;
    blocking.on_signal = EINTR;
  }
  blocking.watch(std::move(file), events);
  return blocking;
}

// Empty if only the kernel can send it.
std::vector<iovec> buffers_to_write(const TimedCall& call) {
  if (call.syscall == Syscall::write || call.syscall == Syscall::sendto)
    return {remote_part(call.argument(1), call.argument(2))};
  std::uint64_t address = call.argument(1);
  std::size_t count = call.syscall == Syscall::writev ? call.argument(2) : 0;
  if (call.syscall == Syscall::sendmsg) {
    const msghdr message = call.caller.load<msghdr>(address).value_or(msghdr{});
    address = reinterpret_cast<std::uintptr_t>(message.msg_iov);
    count = message.msg_controllen == 0 ? message.msg_iovlen : 0;
  }
  std::vector<iovec> parts(count > IOV_MAX ? 0 : count);
  if (!call.caller.read(address, parts.data(), parts.size() * sizeof(iovec))) return {};
  return parts;
}

std::size_t size_of_buffers(const std::vector<iovec>& parts) {
  std::size_t size = 0;
  for (const iovec& part : parts)
    size += part.iov_len;
  return size;
}

std::vector<iovec> without_first(std::vector<iovec> parts, std::size_t bytes) {
  for (iovec& part : parts) {
    const std::size_t skipped = std::min(bytes, part.iov_len);
    part = remote_part(reinterpret_cast<std::uintptr_t>(part.iov_base) + skipped,
                       part.iov_len - skipped);
    bytes -= skipped;
  }
  return parts;
}

// Returns what write() does, without blocking and without SIGPIPE.
ssize_t write_part(const Handle& file, const char* bytes, std::size_t size) {
  if (S_ISSOCK(file.status().st_mode))
    return ::send(file.get(), bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL);
  const short events = poll_once(file, POLLOUT);
  if (events == POLLOUT) return ::write(file.get(), bytes, std::min(size, kNonBlockingWriteBytes));
  errno = events == 0 ? EAGAIN : EPIPE;
  return -1;
}

// The kernel would block in the middle of a long write. And a socket takes data long after it has
// ceased to poll as writable. So the supervisor writes as much as fits.
Served write_in_parts(Thread& thread, const TimedCall& call, Handle file,
                      const std::vector<iovec>& parts) {
  std::vector<char> bytes(S_ISSOCK(file.status().st_mode) ? 16 * kNonBlockingWriteBytes
                                                          : kNonBlockingWriteBytes);
  int error = 0;
  while (error == 0 && thread.progress < size_of_buffers(parts)) {
    const std::size_t size =
        call.caller.read(without_first(parts, thread.progress), bytes.data(), bytes.size());
    const ssize_t written = size == 0 ? 0 : write_part(file, bytes.data(), size);
    thread.progress += static_cast<std::uint64_t>(std::max<ssize_t>(written, 0));
    if (written <= 0) error = written == 0 ? EFAULT : errno;
  }
  const auto done = static_cast<std::int64_t>(thread.progress);
  if (error == EPIPE && done == 0) return Answer::pass();  // the kernel sends the signal
  if (error != EAGAIN) return result_of(done > 0 ? done : -error);
  Blocking blocking = until_ready(call, std::move(file), POLLOUT, EAGAIN);
  if (done == 0) return blocking;
  blocking.on_signal = 0;  // it must not restart
  if (blocking.wait.deadline) blocking.on_timeout = done;
  return blocking;
}

}  // namespace

bool may_wait_for_stream(Syscall call) {
  return writes_to_stream(call) || call == Syscall::read || call == Syscall::recvfrom ||
         call == Syscall::recvmsg || call == Syscall::recvmmsg || call == Syscall::accept;
}

Served serve_stream_call(Thread& thread, const TimedCall& call, Handle file) {
  const mode_t type = file.status().st_mode;
  if (asks_not_to_wait(call) || (::fcntl(file.get(), F_GETFL) & O_NONBLOCK) != 0)
    return Answer::pass();
  const short events = writes_to_stream(call.syscall) ? POLLOUT : POLLIN;
  const bool is_ready = poll_once(file, events) != 0;
  if (events == POLLOUT) {
    const std::vector<iovec> parts = buffers_to_write(call);
    if (size_of_buffers(parts) > (is_ready && thread.progress == 0 ? kNonBlockingWriteBytes : 0) &&
        (S_ISFIFO(type) || socket_option<int>(file, SO_TYPE) == SOCK_STREAM))
      return write_in_parts(thread, call, std::move(file), parts);
  }
  if (is_ready) return Answer::pass();
  return until_ready(call, std::move(file), events, EAGAIN);
}

// The family and the port have the same offset in IPv4 and IPv6.
struct Ports::Address {
  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&bytes); }

  sockaddr_in6 bytes{};
  socklen_t size = sizeof bytes;
};

std::optional<Ports::Address> Ports::internet_address_of(const TimedCall& call) {
  Address address;
  address.size = std::min(address.size, static_cast<socklen_t>(call.argument(2)));
  if (!call.caller.read(call.argument(1), &address.bytes, address.size)) return std::nullopt;
  const sa_family_t family = address.bytes.sin6_family;
  return family == AF_INET || family == AF_INET6 ? std::optional(address) : std::nullopt;
}

bool Ports::bind_to_next_port(const Handle& socket, Address address) {
  constexpr std::uint64_t kFirst = 32768;  // as in Linux
  constexpr std::uint64_t kCount = 28232;
  for (std::uint64_t tried = 0; tried < kCount; ++tried) {
    address.bytes.sin6_port = htons(static_cast<std::uint16_t>(kFirst + next_++ % kCount));
    if (::bind(socket.get(), address.get(), address.size) == 0) return true;
    if (errno != EADDRINUSE) break;
  }
  return false;
}

Answer Ports::serve_bind(const TimedCall& call) {
  const std::optional<Address> address = internet_address_of(call);
  if (!address || address->bytes.sin6_port != 0) return Answer::pass();
  const std::optional<Handle> socket = call.caller.fetch(call.integer(0));
  return socket && bind_to_next_port(*socket, *address) ? result_of(0) : Answer::pass();
}

Served Ports::serve_connect(Thread& thread, const TimedCall& call) {
  const std::optional<Address> peer = internet_address_of(call);
  std::optional<Handle> socket = call.caller.fetch(call.integer(0));
  if (!peer || !socket) return Answer::pass();
  if (thread.progress != 0) return Answer::error(socket_option<int>(*socket, SO_ERROR));
  Address own;
  if (::getsockname(socket->get(), reinterpret_cast<sockaddr*>(&own.bytes), &own.size) != 0)
    return Answer::pass();
  if (own.bytes.sin6_port == 0) bind_to_next_port(*socket, own);
  const int flags = ::fcntl(socket->get(), F_GETFL);
  if ((flags & O_NONBLOCK) != 0) return Answer::pass();

  ::fcntl(socket->get(), F_SETFL, flags | O_NONBLOCK);
  const int error = ::connect(socket->get(), peer->get(), peer->size) == 0 ? 0 : errno;
  ::fcntl(socket->get(), F_SETFL, flags);
  if (error != EINPROGRESS && error != EALREADY) return Answer::error(error);
  thread.progress = 1;
  return until_ready(call, *std::move(socket), POLLOUT, EINPROGRESS);
}

}  // namespace cluster::supervision
