// SPDX-License-Identifier: Apache-2.0
// Makes rtnetlink's dumps the same on every kernel. Go and glibc read them to list the interfaces,
// addresses and routes. Kernels differ in the attributes of each, and in how they batch them.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "orchestrator/supervisor/caller.h"

namespace supervisor {

bool is_route_socket(const OpenFile& socket);

// The messages with only the attributes that every kernel sends, and without real times.
std::string portable_route_messages(std::string_view datagram);

// The first `size` bytes of `buffer` have just been received. Makes them portable, and appends the
// later parts of their dump that fit, but not its end. Returns the new size.
std::size_t gather_route_dump(const OpenFile& socket, std::span<char> buffer, std::size_t size);

}  // namespace supervisor
