// SPDX-License-Identifier: Apache-2.0
// Reading and writing on sockets and pipes under the scheduler. The kernel performs a call only
// when it cannot block.
#pragma once

#include <cstdint>
#include <optional>

#include "orchestrator/supervisor/serial/tasks.h"

namespace cluster::supervision {

// Whether serve_stream_call() is for this call, if its first argument is no regular file.
bool may_wait_for_stream(Syscall call);
Served serve_stream_call(Thread& thread, const TimedCall& call, Handle file);

// The kernel would choose ephemeral ports nondeterministically.
class Ports {
 public:
  explicit Ports(std::uint64_t seed) : next_(seed) {}

  Answer serve_bind(const TimedCall& call);
  Served serve_connect(Thread& thread, const TimedCall& call);

 private:
  struct Address;
  static std::optional<Address> internet_address_of(const TimedCall& call);
  bool bind_to_next_port(const Handle& socket, Address address);

  std::uint64_t next_;
};

}  // namespace cluster::supervision
