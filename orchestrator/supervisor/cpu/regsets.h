// SPDX-License-Identifier: Apache-2.0
// What the folders of the processors share: ptrace's register sets, and the registers as a value.
#pragma once

#include <cerrno>
#include <cstring>
#include <system_error>

#include <sys/ptrace.h>
#include <sys/uio.h>

#include "orchestrator/supervisor/caller.h"
#include "orchestrator/supervisor/cpu/cpu.h"

namespace supervisor::cpu {

// Returns how many bytes the kernel has used.
inline std::size_t exchange_regset(__ptrace_request request, pid_t thread, std::uintptr_t set,
                                   const void* bytes, std::size_t size) {
  iovec part{const_cast<void*>(bytes), size};
  if (::ptrace(request, thread, set, &part) != 0)
    throw Unreachable("ptrace: " + std::generic_category().message(errno));
  return part.iov_len;
}

template <class Native>
Native unpack(const Registers& registers) {
  static_assert(sizeof(Native) <= sizeof registers.words);
  Native native;
  std::memcpy(&native, registers.words.data(), sizeof native);
  return native;
}

template <class Native>
Registers pack(const Native& native) {
  Registers registers;
  std::memcpy(registers.words.data(), &native, sizeof native);
  return registers;
}

template <class Native>
std::uint64_t hash_of(const Native& native) {
  return std::hash<std::string_view>()({reinterpret_cast<const char*>(&native), sizeof native});
}

}  // namespace supervisor::cpu
