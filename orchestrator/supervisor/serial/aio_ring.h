// SPDX-License-Identifier: Apache-2.0
// The first words of the kernel's struct aio_ring, which a process has at the address that is its
// AIO context. The kernel completes the requests of io_submit there.
#pragma once

#include <cstdint>

namespace supervisor {

struct AioRing {
  std::uint32_t completed_since(std::uint32_t place) const { return (tail + size - place) % size; }

  std::uint32_t id = 0;
  std::uint32_t size = 0;
  std::uint32_t head = 0;
  std::uint32_t tail = 0;
};

}  // namespace supervisor
