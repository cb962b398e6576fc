// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/socket_calls.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <sstream>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/filter.h>
#include <netinet/tcp.h>

#include "orchestrator/supervisor/serial/attempts.h"

namespace supervisor {
namespace {

constexpr std::chrono::seconds kSynInterval{1};
constexpr int kPassPidfd = 76;  // SO_PASSPIDFD, since Linux 6.5

// These would start a timer of the kernel, so they are only remembered.
bool is_idle_option(const OpenFile& socket, int level, int option) {
  if (!socket.is_internet_socket() || socket.type != SOCK_STREAM) return false;
  if (level == SOL_SOCKET) return option == SO_KEEPALIVE || option == SO_RCVLOWAT;
  return level == IPPROTO_TCP &&
         (option == TCP_USER_TIMEOUT || option == TCP_CORK || option == TCP_DEFER_ACCEPT);
}

int state_of(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size);
  return info.tcpi_state;
}

bool has_sent_syn(int socket) {
  return state_of(socket) == TCP_SYN_SENT;
}

// No setting stops the kernel from retransmitting a SYN after one real second. So listeners ignore
// packets with this TTL, which the socket has until its retransmit is due in virtual time.
constexpr int kIgnoredTtl = 1;
constexpr int kDefaultTtl = -1;

void set_for_both_families(int socket, int of_ipv4, int of_ipv6, int value) {
  ::setsockopt(socket, IPPROTO_IP, of_ipv4, &value, sizeof value);
  ::setsockopt(socket, IPPROTO_IPV6, of_ipv6, &value, sizeof value);
}

void set_ttl(int socket, int ttl) {
  set_for_both_families(socket, IP_TTL, IPV6_UNICAST_HOPS, ttl);
}

void ignore_early_syns(int listener) {
  set_for_both_families(listener, IP_MINTTL, IPV6_MINHOPCOUNT, kIgnoredTtl + 1);
}

// The sockets of the node that listen on the port, or have bound it for UDP.
std::uint32_t sockets_on_port(const Caller& caller, const OpenFile& socket, std::uint16_t port) {
  const bool is_tcp = socket.type == SOCK_STREAM;
  std::istringstream table(caller.text_of(
      fmt::format("net/{}{}", is_tcp ? "tcp" : "udp", socket.domain == AF_INET6 ? "6" : "")));
  std::uint32_t count = 0;
  for (std::string line; std::getline(table, line);) {
    std::string slot;
    std::string local;
    std::string remote;
    std::string state;
    std::istringstream(line) >> slot >> local >> remote >> state;
    if (local.ends_with(fmt::format(":{:04X}", port)) && state == (is_tcp ? "0A" : "07")) ++count;
  }
  return count;
}

}  // namespace

Served SocketCalls::serve(Thread& thread, const TimedCall& call) {
  const SharedOpenFile& socket = file_of_call(thread.progress.file, call, 0);
  if (!socket || !socket->is_socket()) return Answer::pass();
  switch (call.syscall) {
    case Syscall::accept:
      return serve_accept(thread, call);
    case Syscall::connect:
      return serve_connect(thread, call);
    case Syscall::bind:
      return serve_bind(call, *socket);
    case Syscall::listen:
      return serve_listen(thread, call, *socket);
    case Syscall::setsockopt:
      return serve_setsockopt(call, *socket);
    default:
      return serve_getsockopt(call, *socket);
  }
}

std::optional<SocketCalls::Address> SocketCalls::internet_address_of(const TimedCall& call) {
  Address address;
  address.size = std::min(address.size, static_cast<socklen_t>(call.argument(2)));
  if (!call.caller.read(call.argument(1), &address.bytes, address.size)) return std::nullopt;
  const sa_family_t family = address.bytes.sin6_family;
  return family == AF_INET || family == AF_INET6 ? std::optional(address) : std::nullopt;
}

SocketCalls::Address SocketCalls::own_address_of(int socket) {
  Address own;
  ::getsockname(socket, reinterpret_cast<sockaddr*>(&own.bytes), &own.size);
  return own;
}

bool SocketCalls::bind_to_next_port(int socket, Address address) {
  constexpr std::uint64_t kFirst = 32768;  // as in Linux
  constexpr std::uint64_t kCount = 28232;
  for (std::uint64_t tried = 0; tried < kCount; ++tried) {
    const auto port = static_cast<std::uint16_t>(kFirst + next_port_++ % kCount);
    if (timestamps_.is_reserved(port)) continue;
    address.bytes.sin6_port = htons(port);
    if (::bind(socket, address.get(), address.size) == 0) return true;
    if (errno != EADDRINUSE) break;
  }
  return false;
}

void SocketCalls::give_port(const OpenFile& socket) {
  if (!socket.is_internet_socket()) return;
  if (const Address own = own_address_of(socket.get()); own.bytes.sin6_port == 0)
    bind_to_next_port(socket.get(), own);
}

// The kernel chooses among the sockets of a port by a hash with a secret. This program chooses by
// the source port.
void SocketCalls::steer_reused_port(const Caller& caller, const OpenFile& socket) {
  if (socket.socket_option(SO_REUSEPORT) == 0) return;
  const std::uint32_t count =
      sockets_on_port(caller, socket, ntohs(own_address_of(socket.get()).bytes.sin6_port));
  constexpr std::uint32_t kSourcePortInIpv4 = 20;
  std::array<sock_filter, 3> code{
      {BPF_STMT(BPF_LD | BPF_H | BPF_ABS,
                static_cast<std::uint32_t>(SKF_NET_OFF) + kSourcePortInIpv4),
       BPF_STMT(BPF_ALU | BPF_MOD | BPF_K, std::max(count, 1U)), BPF_STMT(BPF_RET | BPF_A, 0)}};
  const sock_fprog program{code.size(), code.data()};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, &program, sizeof program);
}

Answer SocketCalls::serve_bind(const TimedCall& call, const OpenFile& socket) {
  const std::optional<Address> address = internet_address_of(call);
  if (!address) return Answer::pass();
  const bool is_steered = socket.type == SOCK_DGRAM && socket.socket_option(SO_REUSEPORT) != 0;
  const bool is_bound =
      address->bytes.sin6_port == 0
          ? bind_to_next_port(socket.get(), *address)
          : is_steered && ::bind(socket.get(), address->get(), address->size) == 0;
  if (is_bound && is_steered) steer_reused_port(call.caller, socket);
  return is_bound ? result_of(0) : Answer::pass();
}

Answer SocketCalls::serve_listen(const Thread& thread, const TimedCall& call,
                                 const OpenFile& socket) {
  if (!socket.is_internet_socket() || socket.type != SOCK_STREAM) return Answer::pass();
  ++listen_calls_;
  ignore_early_syns(socket.get());
  give_port(socket);
  if (::listen(socket.get(), call.integer(1)) != 0) return Answer::error(errno);
  steer_reused_port(call.caller, socket);
  if (!std::ranges::contains(listeners_, socket.handle.id(), &KnownSocket::id))
    listeners_.push_back({thread.process->id, call.integer(0), socket.handle.id()});
  return result_of(0);
}

std::optional<std::vector<sockaddr_in6>> SocketCalls::listeners() const {
  std::vector<sockaddr_in6> addresses;
  for (const KnownSocket& listener : listeners_) {
    const std::optional<Handle> socket = fetch(listener);
    if (!socket || state_of(socket->get()) != TCP_LISTEN) return std::nullopt;
    addresses.push_back(own_address_of(socket->get()).bytes);
  }
  return addresses;
}

std::optional<Handle> SocketCalls::fetch(const KnownSocket& socket) const {
  if (socket.process == 0) {
    const int copy = ::fcntl(socket.fd, F_DUPFD_CLOEXEC, 0);
    if (copy < 0) return std::nullopt;
    const Handle file(copy);
    return file.id() == socket.id ? std::optional(file) : std::nullopt;
  }
  const auto process = tasks_.processes().find(socket.process);
  if (process == tasks_.processes().end() || process->second.has_ended) return std::nullopt;
  std::optional<Handle> file =
      Caller(process->second.pid, process->second.pidfd.get()).fetch(socket.fd);
  return file && file->id() == socket.id ? file : std::nullopt;
}

Served SocketCalls::serve_accept(Thread& thread, const TimedCall& call) {
  note_linger(call);
  const SharedOpenFile& listener = thread.progress.file;
  if (!listener->blocks()) return Answer::pass();
  const Blocking wait = until_ready(call, listener, POLLIN);
  const auto act = [&](Tracee& tracee, const Arguments& arguments) {
    return unless_error(EAGAIN, tracee.call(call.request.notification.data.nr, arguments));
  };
  if (const auto answer = attempt_in_caller(tasks_, thread, {act, 0, {}, wait.on_signal, POLLIN}))
    return *answer;
  return wait_for_file(thread, call, listener, POLLIN);
}

// A unix socket waits for room in the listener's backlog, which nothing signals.
Served SocketCalls::connect_in_caller(Thread& thread, const TimedCall& call) {
  const SharedOpenFile& socket = thread.progress.file;
  if (!socket->blocks()) return Answer::pass();
  const Blocking wait = until_ready(call, socket, POLLOUT);
  const auto act = [&](Tracee& tracee, const Arguments& arguments) {
    return unless_error(EAGAIN, tracee.call(call.request.notification.data.nr, arguments));
  };
  if (const auto answer = attempt_in_caller(tasks_, thread, {act, 0, {}, wait.on_signal}))
    return *answer;
  if (!thread.progress.deadline) thread.progress.deadline = wait.wait.deadline;
  return wait_to_retry(thread, call, wait.on_signal, EAGAIN);
}

int SocketCalls::connect(int socket, const Address& peer, pid_t process, int fd, Nanos mono) {
  const int error = timestamps_.connect(socket, peer.bytes, peer.size);
  if (error != EINPROGRESS || !has_sent_syn(socket)) return error;
  const Address own = own_address_of(socket);
  const auto* const own_ipv4 = reinterpret_cast<const sockaddr_in*>(&own.bytes);
  const auto* const peer_ipv4 = reinterpret_cast<const sockaddr_in*>(&peer.bytes);
  const bool is_local = own.bytes.sin6_family == AF_INET
                            ? own_ipv4->sin_addr.s_addr == peer_ipv4->sin_addr.s_addr
                            : IN6_ARE_ADDR_EQUAL(&own.bytes.sin6_addr, &peer.bytes.sin6_addr);
  if (is_local && !timestamps_.is_of_peer(peer.bytes)) {
    set_ttl(socket, kIgnoredTtl);
    const node::FileId id = Handle(::fcntl(socket, F_DUPFD_CLOEXEC, 0)).id();
    dropped_syns_.push_back({{process, fd, id}, peer, mono + kSynInterval});
  }
  return error;
}

int SocketCalls::connect_own(int socket, const sockaddr_in& peer, Nanos mono) {
  Address address{.size = sizeof peer};
  address.bytes.sin6_family = AF_INET;
  bind_to_next_port(socket, address);
  std::memcpy(&address.bytes, &peer, sizeof peer);
  return connect(socket, address, 0, socket, mono);
}

int SocketCalls::listen_own(int socket) {
  ignore_early_syns(socket);
  return ::listen(socket, 1) == 0 ? 0 : errno;
}

// After its wait, a second connect gives the result, and leaves the socket as the first would have.
Served SocketCalls::serve_connect(Thread& thread, const TimedCall& call) {
  const SharedOpenFile& socket = thread.progress.file;
  if (!socket->is_internet_socket()) return connect_in_caller(thread, call);
  const std::optional<Address> peer = internet_address_of(call);
  if (!peer) return Answer::pass();
  if (thread.progress.waits == 0) give_port(*socket);
  const NonBlocking briefly(socket);
  const int error =
      connect(socket->get(), *peer, thread.process->id, call.integer(0), call.now.mono);
  if (!socket->blocks() || (error != EINPROGRESS && error != EALREADY)) return Answer::error(error);
  Blocking blocking = wait_for_file(thread, call, socket, POLLOUT);
  if (blocking.wait.deadline) blocking.on_timeout = -EINPROGRESS;
  return blocking;
}

bool SocketCalls::retransmit_syns(Nanos mono) {
  if (next_retransmit().value_or(Nanos::max()) > mono) return false;
  std::erase_if(dropped_syns_, [&](DroppedSyn& syn) {
    if (syn.retransmit_at > mono) return false;
    const std::optional<Handle> socket = fetch(syn.socket);
    if (!socket || !has_sent_syn(socket->get())) return true;
    // The socket keeps its port, since it was bound to it.
    const int flags = ::fcntl(socket->get(), F_GETFL);
    ::fcntl(socket->get(), F_SETFL, flags | O_NONBLOCK);
    set_ttl(socket->get(), kDefaultTtl);
    const sockaddr nobody{AF_UNSPEC, {}};
    const bool is_reset = ::connect(socket->get(), &nobody, sizeof nobody) == 0;
    const bool is_sent =
        is_reset && timestamps_.connect(socket->get(), syn.peer.bytes, syn.peer.size) != 0;
    ::fcntl(socket->get(), F_SETFL, flags);
    syn.retransmit_at = mono + kSynInterval;
    if (!is_sent || !has_sent_syn(socket->get())) return true;
    set_ttl(socket->get(), kIgnoredTtl);
    return false;
  });
  return true;
}

std::optional<Nanos> SocketCalls::next_retransmit() const {
  if (dropped_syns_.empty()) return std::nullopt;
  return std::ranges::min(dropped_syns_, {}, &DroppedSyn::retransmit_at).retransmit_at;
}

void SocketCalls::note_linger(const TimedCall& call) {
  if (lingering_.empty()) return;
  const SharedOpenFile socket = call.caller.open_file(call.integer(0));
  if (socket && socket->is_internet_socket() && lingering_.erase(socket->handle.id()) > 0)
    unmodelled_.note(call.caller, "SO_LINGER with a timeout");
}

Answer SocketCalls::serve_setsockopt(const TimedCall& call, const OpenFile& socket) {
  const int level = call.integer(1);
  const int option = call.integer(2);
  if (level == SOL_SOCKET) {
    may_pass_credentials_ = may_pass_credentials_ || option == SO_PASSCRED || option == kPassPidfd;
    constexpr std::array kStampOptions{SO_TIMESTAMP_OLD,    SO_TIMESTAMP_NEW,
                                       SO_TIMESTAMPNS_OLD,  SO_TIMESTAMPNS_NEW,
                                       SO_TIMESTAMPING_OLD, SO_TIMESTAMPING_NEW};
    may_stamp_packets_ = may_stamp_packets_ || std::ranges::contains(kStampOptions, option);
  }
  if (level == SOL_SOCKET && option == SO_LINGER && socket.is_internet_socket()) {
    // close() would wait in the kernel. Without the option, it sends the data all the same.
    const linger given = call.caller.load<linger>(call.argument(3)).value_or(linger{});
    if (given.l_onoff == 0 || given.l_linger == 0) return Answer::pass();
    lingering_.insert(socket.handle.id());
    return result_of(0);
  }
  const bool is_low_water_mark = level == SOL_SOCKET && option == SO_RCVLOWAT;
  if (!is_low_water_mark && !is_idle_option(socket, level, option)) return Answer::pass();
  const std::optional<int> value = call.caller.load<int>(call.argument(3));
  if (!value || call.integer(4) < static_cast<int>(sizeof(int))) return Answer::pass();
  // A reader that does not block is prepared for fewer bytes.
  if (is_low_water_mark && *value > 1 && socket.blocks())
    unmodelled_.note(call.caller, "SO_RCVLOWAT on a blocking socket");
  if (!is_idle_option(socket, level, option)) return Answer::pass();
  const bool is_flag = level == SOL_SOCKET ? option == SO_KEEPALIVE : option == TCP_CORK;
  idle_options_[{socket.handle.id(), level, option}] = is_flag && *value != 0 ? 1 : *value;
  return result_of(0);
}

Answer SocketCalls::serve_getsockopt(const TimedCall& call, const OpenFile& socket) const {
  const auto known = idle_options_.find({socket.handle.id(), call.integer(1), call.integer(2)});
  constexpr socklen_t kSize = sizeof(int);
  if (known == idle_options_.end() ||
      call.caller.load<socklen_t>(call.argument(4)).value_or(0) < kSize)
    return Answer::pass();
  const bool is_stored = call.caller.store(call.argument(3), known->second) &&
                         call.caller.store(call.argument(4), kSize);
  return result_of(is_stored ? 0 : -EFAULT);
}

}  // namespace supervisor
