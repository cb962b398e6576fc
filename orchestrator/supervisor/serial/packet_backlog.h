// SPDX-License-Identifier: Apache-2.0
// The kernel usually delivers a packet within the syscall that sends it. Before Linux 6.5 it leaves
// that to ksoftirqd whenever that thread is runnable, so the packet would arrive in real time.
#pragma once

#include <cstdint>
#include <string_view>

namespace supervisor {

// The packets that wait on this CPU, by the text of /proc/net/softnet_stat.
std::uint64_t backlog_of(std::string_view softnet_stat, unsigned cpu);

// On such a kernel, lets ksoftirqd deliver the packets that wait on the caller's CPU.
void await_packet_backlog();

}  // namespace supervisor
