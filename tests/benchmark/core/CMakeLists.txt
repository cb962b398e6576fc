# SPDX-License-Identifier: Apache-2.0
# Measures raft/ without processes and disks. A separate program, because it replaces operator new
# to count allocations.
add_executable(core_benchmark cluster.cpp main.cpp)
target_link_libraries(core_benchmark PRIVATE raft proxy evidence CLI11::CLI11 fmt::fmt
  allocation_meter benchmark_tables)

# Tests the program, not the speed.
squall_command_test(benchmark.core TIER all $<TARGET_FILE:core_benchmark>
  --repetitions 1 --seconds 0.05)
