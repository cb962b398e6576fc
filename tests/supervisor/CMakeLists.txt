# SPDX-License-Identifier: Apache-2.0
# The supervisor, on real child processes and real files, and its scheduler as a value.
squall_test(supervisor_test LIBRARIES supervisor PkgConfig::SECCOMP
  SOURCES any_kernel_test.cpp arm64_test.cpp as_on_linux_test.cpp bounds_test.cpp code_test.cpp
    faults_test.cpp random_calls_test.cpp scheduler_test.cpp signals_test.cpp submitted_test.cpp
    supervised.cpp syscall_table_test.cpp)
target_compile_definitions(supervisor_test PRIVATE SQUALL_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
