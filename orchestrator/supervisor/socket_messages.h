// SPDX-License-Identifier: Apache-2.0
// Sends and receives on a socket in a caller's name, without blocking. The functions throw
// Unreachable, and return a size or a negative errno value.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "orchestrator/supervisor/time/timed_call.h"
#include "orchestrator/supervisor/time/timestamps.h"

namespace supervisor {

// What a call transfers. The addresses are in the caller's memory.
struct Message {
  std::size_t size() const;
  // The buffers without their first bytes.
  std::vector<iovec> after(std::size_t bytes) const;

  std::vector<iovec> buffers{};
  std::uint64_t name = 0;
  socklen_t name_size = 0;
  std::uint64_t name_size_at = 0;  // for the size of the sender's name
  std::uint64_t control = 0;
  std::size_t control_size = 0;
  std::uint64_t header = 0;  // the msghdr, if the call has one
};

// Nothing if the kernel would reject the array of buffers, or the msghdr.
std::optional<Message> load_buffers(const Caller& caller, std::uint64_t address,
                                    std::uint64_t count);
std::optional<Message> load_message(const Caller& caller, std::uint64_t header);

// Room for the data of one attempt. It is valid until the next call.
std::span<char> transfer_buffer(std::size_t wanted);

// Both leave out the first `done` bytes of the buffers. The sender passes no descriptors.
std::int64_t send_message(const Caller& caller, const OpenFile& socket, const Message& message,
                          std::size_t done, int flags);
std::int64_t receive_message(const TimedCall& call, const OpenFile& socket, const Message& message,
                             std::size_t done, int flags, const Timestamps& timestamps);
// As recvmmsg does, from the message `done` on. Returns how many more it has got.
std::int64_t receive_messages(const TimedCall& call, const OpenFile& socket, std::size_t done,
                              const Timestamps& timestamps);

bool stamps_packets(const OpenFile& socket);
// For the calls of Handler::packet_times.
Served serve_packet_times(const TimedCall& call, const Timestamps& timestamps);

}  // namespace supervisor
