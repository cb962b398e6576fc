# SPDX-License-Identifier: Apache-2.0
# Measures the linearizability checkers, and Porcupine if its program is given.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(linearizability_benchmark ${sources})
target_link_libraries(linearizability_benchmark PRIVATE
  history proxy_edge benchmark_tables CLI11::CLI11)

# Only tests that the benchmark works, not its results.
squall_command_test(benchmark.linearizability TIER all $<TARGET_FILE:linearizability_benchmark>
  --repetitions 1 --scale 100 --folder ${CMAKE_CURRENT_BINARY_DIR})
