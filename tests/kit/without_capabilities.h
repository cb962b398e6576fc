// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>

#include <gtest/gtest.h>
#include <linux/capability.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace squall {

// While this lives, the kernel refuses this thread, and the threads and processes that it starts,
// what it refuses a user. A test of such a refusal can then run as root too.
class WithoutCapabilities {
 public:
  WithoutCapabilities() {
    EXPECT_EQ(::syscall(SYS_capget, &header_, before_.data()), 0);
    Sets none = before_;
    for (__user_cap_data_struct& set : none)
      set.effective = 0;
    EXPECT_EQ(::syscall(SYS_capset, &header_, none.data()), 0);
  }
  WithoutCapabilities(const WithoutCapabilities&) = delete;
  ~WithoutCapabilities() { ::syscall(SYS_capset, &header_, before_.data()); }

 private:
  using Sets = std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3>;

  __user_cap_header_struct header_{_LINUX_CAPABILITY_VERSION_3, 0};
  Sets before_{};
};

}  // namespace squall
