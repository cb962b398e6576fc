// SPDX-License-Identifier: Apache-2.0
// Connections, ports and socket options under the scheduler. The kernel would choose ports and
// listeners at random, and run timers in real time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include <netinet/in.h>

#include "orchestrator/supervisor/serial/local_timestamps.h"
#include "orchestrator/supervisor/serial/tasks.h"

namespace supervisor {

class SocketCalls {
 public:
  SocketCalls(Tasks& tasks, Unmodelled& unmodelled, std::uint64_t seed)
      : tasks_(tasks), unmodelled_(unmodelled), next_port_(seed) {}

  void use(LocalTimestamps timestamps) { timestamps_ = std::move(timestamps); }
  // For the calls of Handler::sockets.
  Served serve(Thread& thread, const TimedCall& call);
  // SO_LINGER is ignored. That can matter once its socket is closed, or accepts a connection, which
  // inherits it.
  void note_linger(const TimedCall& call);
  // Binds an internet socket that has no port yet.
  void give_port(const OpenFile& socket);
  // As the calls of a program, for a TCP socket of this process that does not block. They return 0
  // or an errno.
  int connect_own(int socket, const sockaddr_in& peer, Nanos mono);
  static int listen_own(int socket);

  std::uint64_t listen_calls() const { return listen_calls_; }
  // The addresses of the node's TCP listeners. Nothing if one has been closed or moved, since
  // another descriptor may still have it.
  std::optional<std::vector<sockaddr_in6>> listeners() const;
  // Whether any socket of the node has asked for it.
  bool may_pass_credentials() const { return may_pass_credentials_; }
  bool may_stamp_packets() const { return may_stamp_packets_; }

  // A full backlog drops a SYN from the same node, which passes no Flows that could retransmit it.
  // Returns whether one was due.
  bool retransmit_syns(Nanos mono);
  std::optional<Nanos> next_retransmit() const;

 private:
  // The family and the port have the same offset in IPv4 and IPv6.
  struct Address {
    const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&bytes); }

    sockaddr_in6 bytes{};
    socklen_t size = sizeof bytes;
  };
  // It keeps no copy, which would outlive a close.
  struct KnownSocket {
    pid_t process = 0;  // its `id`; 0: this one
    int fd = -1;
    node::FileId id = 0;
  };
  struct DroppedSyn {
    KnownSocket socket;
    Address peer;
    Nanos retransmit_at{};
  };

  static std::optional<Address> internet_address_of(const TimedCall& call);
  static Address own_address_of(int socket);
  std::optional<Handle> fetch(const KnownSocket& socket) const;
  bool bind_to_next_port(int socket, Address address);
  // `socket` is this process's copy of the descriptor `fd` of `process`.
  int connect(int socket, const Address& peer, pid_t process, int fd, Nanos mono);
  static void steer_reused_port(const Caller& caller, const OpenFile& socket);
  Answer serve_bind(const TimedCall& call, const OpenFile& socket);
  Answer serve_listen(const Thread& thread, const TimedCall& call, const OpenFile& socket);
  Served serve_accept(Thread& thread, const TimedCall& call);
  Served serve_connect(Thread& thread, const TimedCall& call);
  Served connect_in_caller(Thread& thread, const TimedCall& call);
  Answer serve_setsockopt(const TimedCall& call, const OpenFile& socket);
  Answer serve_getsockopt(const TimedCall& call, const OpenFile& socket) const;

  Tasks& tasks_;
  Unmodelled& unmodelled_;
  LocalTimestamps timestamps_;
  std::uint64_t next_port_;
  std::uint64_t listen_calls_ = 0;
  std::vector<KnownSocket> listeners_;
  std::vector<DroppedSyn> dropped_syns_;
  std::set<node::FileId> lingering_;
  std::map<std::tuple<node::FileId, int, int>, int> idle_options_;  // by socket, level and option
  bool may_pass_credentials_ = false;
  bool may_stamp_packets_ = false;
};

}  // namespace supervisor
