// SPDX-License-Identifier: Apache-2.0
// Clients connect to 127.0.0.1 by default, but most servers of a cluster listen only on their
// node's address. This relays between the two. It runs in the child of a fork, so nothing but the
// constructor allocates.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include <poll.h>

#include "raft/types.h"

namespace debugging {

class LoopbackRelay {
 public:
  LoopbackRelay(std::uint32_t address, std::vector<std::uint16_t> ports);

  // In the node's network namespace. It leaves out the ports that are taken.
  void listen() noexcept;
  // Returns when `done` is readable.
  void run_until(int done) noexcept;

 private:
  static constexpr std::size_t kMaxConnections = 256;

  void accept(std::size_t listener) noexcept;
  void copy(std::size_t from) noexcept;

  std::uint32_t address_;
  std::vector<std::uint16_t> ports_;
  // The two ends of each connection, then the listener of each port, then `done`.
  std::vector<pollfd> watched_;
};

}  // namespace debugging
