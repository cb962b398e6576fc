// SPDX-License-Identifier: Apache-2.0
// The seccomp filter: which syscalls of a supervised process are trapped, and how its listener
// reaches the supervisor.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <linux/filter.h>
#include <linux/seccomp.h>

#include "orchestrator/supervisor/syscall_table.h"
#include "proxy/edge/descriptor.h"

namespace supervisor {

// "futex"
std::string syscall_name(int number);

// The functions throw std::system_error.
class Filter {
 public:
  explicit Filter(Modes modes);

  // In a new child: installs the filter and sends its listener. Async-signal-safe. Returns false,
  // with errno, if that fails.
  bool enter() const noexcept;
  // What another program needs to do the same.
  std::span<const sock_filter> program() const { return program_; }
  int sender() const { return sender_.get(); }
  // Readable when a child has sent its listener.
  int descriptor() const { return receiver_.get(); }
  std::optional<proxy::Descriptor> take_listener();
  // Drops the listeners that are on their way, so that no child waits for an answer for ever.
  void stop_receiving();

  // Null if the filter does not trap the call.
  const SyscallRule* rule_of(const seccomp_data& call) const;

 private:
  std::vector<sock_filter> program_;
  std::vector<std::vector<const SyscallRule*>> by_number_;  // those that trap
  std::uint32_t architecture_;
  proxy::Descriptor sender_;
  proxy::Descriptor receiver_;
};

}  // namespace supervisor
