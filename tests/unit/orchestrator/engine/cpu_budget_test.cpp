// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "orchestrator/engine/monitor/cpu.h"

namespace commands {
namespace {

using namespace std::chrono_literals;

// The seconds of real time until a budget of 30 s is spent.
int seconds_until_spent(std::chrono::milliseconds processor_time_per_second) {
  int seconds = 0;
  engine::CpuBudget budget(30s, {[&] { return 1h + seconds * 1s; },
                                 [&] { return 1min + seconds * processor_time_per_second; }});
  while (!budget.is_spent())
    ++seconds;
  return seconds;
}

TEST(CpuBudget, lasts_longer_on_a_busy_machine) {
  EXPECT_EQ(seconds_until_spent(1000ms), 30);
  EXPECT_EQ(seconds_until_spent(250ms), 120);
}

TEST(CpuBudget, ends_for_programs_that_only_sleep) {
  EXPECT_EQ(seconds_until_spent(0ms), 300);
}

TEST(CpuPin, a_name_has_one_holder_until_that_closes_its_socket) {
  const std::string name = "squall-test-" + std::to_string(::getpid());
  const auto new_socket = [] { return proxy::Descriptor(::socket(AF_UNIX, SOCK_STREAM, 0), ""); };
  proxy::Descriptor first = new_socket();
  const proxy::Descriptor second = new_socket();
  EXPECT_TRUE(engine::claim_name(first, name));
  EXPECT_FALSE(engine::claim_name(second, name));
  {
    const proxy::Descriptor closed = std::move(first);
  }
  EXPECT_TRUE(engine::claim_name(second, name));
}

}  // namespace
}  // namespace commands
