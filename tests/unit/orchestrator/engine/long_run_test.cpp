// SPDX-License-Identifier: Apache-2.0
// The memory of a run does not depend on its length, and its time limit also limits its cost.
#include <cstdlib>
#include <fstream>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

struct Ended {
  int exit_code = -1;
  long megabytes = 0;  // the most memory that it had
  long seconds = 0;    // of processor time
};

// Simulates the scenario in a process of its own.
Ended simulate(const std::string& text) {
  const cluster::TemporaryFolder temporary;
  const std::filesystem::path folder = temporary.path();
  const std::filesystem::path scenario = folder / "long.yaml";
  std::ofstream(scenario) << "version: 1\nname: long\n" << text;
  const pid_t child = ::fork();
  if (child == 0) {
    // Otherwise glibc keeps up to 90 MB of freed memory, depending on the timing of two threads.
    ::setenv("MALLOC_ARENA_MAX", "1", 1);
    ::setenv("MALLOC_MMAP_THRESHOLD_", "131072", 1);
    ::execl(SQUALL_BINARY, "squall", "run", "--simulate", "--keep", "never", "--out",
            (folder / "runs").c_str(), scenario.c_str(), nullptr);
    ::_exit(127);
  }
  int status = 0;
  rusage usage{};
  EXPECT_EQ(::wait4(child, &status, 0, &usage), child);
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1, usage.ru_maxrss / 1024,
          usage.ru_utime.tv_sec};
}

long peak_memory(unsigned seconds) {
  const Ended ended = simulate(fmt::format(R"(time_limit: 1h
cluster: {{nodes: 3}}
workload: {{clients: 16, rate: 1000}}
steps: [{{sleep: {}s}}]
)",
                                           seconds));
  EXPECT_EQ(ended.exit_code, 0);
  return ended.megabytes;
}

// Tier: all.
TEST(LongRun, needs_no_more_memory_than_a_short_one) {
  const long short_run = peak_memory(200);
  const long long_run = peak_memory(800);
  // With mimalloc the memory swings by 35 MB. Keeping 100 bytes of each operation would add 60.
  EXPECT_LT(long_run, short_run + 50);
  EXPECT_LT(long_run, 400);
}

// Tier: all.
TEST(LongRun, of_the_most_nodes_and_clients_ends_with_a_verdict) {
  const Ended ended = simulate(R"(time_limit: 30s
cluster: {nodes: 101}
workload: {clients: 1000, rate: 20000, keys: 1000000}
steps: [{sleep: 20s}]
)");
  EXPECT_EQ(ended.exit_code, 2);
  EXPECT_LT(ended.seconds, 120);
}

// Tier: all.
TEST(LongRun, of_a_million_commands_at_once_passes) {
  const Ended ended = simulate(R"(time_limit: 10m
cluster: {nodes: 3}
steps: [{wait_for: {leader: stable}}, {start: {target: leader, count: 1000000}}, {sleep: 1s}]
)");
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_LT(ended.seconds, 120);
}

}  // namespace
}  // namespace commands
